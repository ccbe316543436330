#include <fstream>
#include <sstream>

#include "node/config/profile.hpp"
#include "node/core/risk_text.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/places.hpp"

using namespace tally;

namespace {

std::string default_text() {
  std::ifstream in(TALLY_SOURCE_DIR "/cfg/default.yaml");
  std::stringstream text;
  text << in.rdbuf();
  return text.str();
}

std::string replaced(std::string text, const std::string& from, const std::string& to) {
  const auto at = text.find(from);
  REQUIRE(at != std::string::npos);
  return text.replace(at, from.size(), to);
}

std::string error_of(const std::string& text) {
  try {
    read_profile_text(text, "p.yaml");
  } catch (const ProfileError& error) {
    return error.what();
  }
  return "accepted";
}

std::string refusal_of(ChangeLimits& change, const std::string& assignment) {
  try {
    set_limit(change, assignment);
  } catch (const std::invalid_argument& error) {
    return error.what();
  }
  return "accepted";
}

}  // namespace

TEST_CASE("The profile that ships with the project is read, and says what its comments say") {
  const Profile profile = read_profile(TALLY_SOURCE_DIR "/cfg/default.yaml");
  REQUIRE(profile.account.account.text() == "demo");
  REQUIRE(profile.account.venue == profile.venue.venue);
  REQUIRE(profile.products.size() == 3);
  REQUIRE(profile.products[0].lot == Quantity::parse("0.001"));
  REQUIRE(profile.products[0].minimum_unit == profile.account.minimum_unit);
  REQUIRE(profile.products[0].mid_wait_ms == 5'000);
  REQUIRE(profile.limits.open_positions_max == 3);
  REQUIRE(profile.limits.reservation_ttl_ms == 300'000);
  REQUIRE(profile.venue.taker_fee == Ratio::parse("0.0004"));
  REQUIRE(profile.supervision.attempts_max == 3);
}

TEST_CASE("By default, only an account at a broker waits for postings, and stored bars are bounded") {
  const auto profile_with = [](const std::string& account, const std::string& broker) {
    return read_profile_text("account: {account: a, currency: USD" + account + "}\nclock: live\n" +
                                 "products: [{product: X, tick: 0.01, lot: 1}]\n" + broker,
                             "p.yaml");
  };
  CHECK(profile_with("", "service: {broker: broker.yaml}").account.awaits_postings);
  CHECK(profile_with("", "venue: {address: '127.0.0.1:7'}").account.awaits_postings);
  CHECK_FALSE(profile_with("", "service: {broker: simulated}").account.awaits_postings);
  CHECK_FALSE(profile_with("", "").account.awaits_postings);
  CHECK_FALSE(profile_with(", awaitPostings: false", "service: {broker: broker.yaml}").account.awaits_postings);
  CHECK(profile_with("", "service: {broker: broker.yaml}").service.bars_max_mb == 2'048);
}

TEST_CASE("A profile with an error is refused with file, line and column, the key's path and what to do") {
  struct Row {
    const char* title;
    std::string from, to, error;
  };
  const Row rows[] = {
      {"misspelt key", "  windowMs: 0 ", "  windowsMs: 0 ",
       "p.yaml:46:3: netting.windowsMs is not a known key. Did you mean 'windowMs'?"},
      {"a key of the trading system's document, misspelt", "maxOpenPositions", "maxOpenPosition",
       "Did you mean 'maxOpenPositions'?"},
      {"unknown key", "clock: bars", "colour: red\nclock: bars", "p.yaml:13:1: colour is not a known key"},
      {"missing key", "  currency: USD\n", "", "p.yaml:7:3: account.currency is missing"},
      {"misspelt section", "dedupe:", "dedup:", "Did you mean 'dedupe'?"},
      {"a key twice", "  currency: USD\n", "  currency: USD\n  currency: EUR\n",
       "p.yaml:9:3: account.currency is specified twice"},
      {"no decimal", "lot: 1000", "lot: a lot", "products[1].lot: 'a lot' is not a decimal number"},
      {"more digits than the scale holds", "lot: 1000", "lot: 0.0000000001", "products[1].lot: "},
      {"a lot of zero", "lot: 1000", "lot: 0", "products[1].lot: must be greater than zero"},
      {"a name with a blank", "venue: paper", "venue: my paper", "venue.venue: 'my paper': "},
      {"not one of the names", "fills: next_open", "fills: soon",
       "venue.fills: 'soon' is not one of next_open, same_close, next_close, high_low_path"},
      {"no key of the trade picker", "key: account ", "key: source ",
       "tradepicker.key: 'source' is not one of account, account_and_source"},
      {"a budget below zero", "sources: {}", "sources: {crossing: -0.1}", "budgets.sources.crossing: must be at least 0"},
      {"a budget of a source that can have no such name", "sources: {}", "sources: {my source: 0.1}",
       "budgets.sources.my source: "},
      {"a section of budgets that says half of it", "  enforce: false", "", "budgets.enforce is missing"},
      {"neither true nor false", "allowShort: true", "allowShort: perhaps",
       "tradepicker.allowShort: 'perhaps' is not valid. Expected true or false"},
      {"a list where a value belongs", "currency: USD", "currency: [USD]", "account.currency must be text"},
      {"a product twice", "product: EUR-USD", "product: BTC-USD", "products[1].product: 'BTC-USD' is defined twice"},
      {"no deduplication window", "ttlDays: 7", "ttlDays: 0", "dedupe.ttlDays: must be between 1 and 365"},
      {"a price jump that is no move", "  currency: USD\n", "  currency: USD\n  priceJumpFactor: 1\n",
       "account.priceJumpFactor: must be greater than 1"},
      {"a negative transit time", "  currency: USD\n", "  currency: USD\n  cashTransitMs: -1\n",
       "account.cashTransitMs: must be at least 0"},
      {"a share above one", "rejectProbability: 0", "rejectProbability: 1.5", "venue.rejectProbability: must be between 0 and 1"},
      {"a limit below zero", "orderQuantityMax: 1000000", "orderQuantityMax: -5", "limits.orderQuantityMax: is below zero"},
      {"a drawdown in per cent", "drawdownMax: 0.5", "drawdownMax: 50", "limits.drawdownMax: is a fraction of peak equity"},
      {"a count below zero", "maxOpenPositions: 3", "maxOpenPositions: -3", "tradepicker.maxOpenPositions: is below zero"},
      {"negative milliseconds", "midWaitMs: 5000", "midWaitMs: -1", "netting.midWaitMs: must be at least 0"},
      {"milliseconds beyond all time", "midAgeMsMax: 60000", "midAgeMsMax: 9223372036854775",
       "netting.midAgeMsMax: must be at most 3153600000000 (100 years)"},
      {"a comparison beyond all time", "reconcileEveryMs: 3600000", "reconcileEveryMs: 3153600000001",
       "account.reconcileEveryMs: must be at most 3153600000000"},
      {"an account named like a venue's shard", "account: demo", "account: venue/demo", "account.account: must not contain '/'"},
      {"an account named like a cluster's list of accounts", "account: demo", "account: accounts",
       "account.account: must not be 'accounts'"},
      {"an account named like a cluster's log of itself", "account: demo", "account: system",
       "account.account: must not be 'system'"},
      {"no YAML", "clock: bars", "clock: [bars", "p.yaml:"},
  };
  for (const Row& row : rows) {
    INFO(row.title);
    const std::string error = error_of(replaced(default_text(), row.from, row.to));
    CAPTURE(error);
    REQUIRE(error.rfind("p.yaml:", 0) == 0);
    REQUIRE(error.find(row.error) != std::string::npos);
    REQUIRE(error.find('\n') == std::string::npos);
  }
}

TEST_CASE("Which tables there are, and where figures go, is said in the words of the trading system's document") {
  const std::string text = default_text();
  const auto read = [](const std::string& from) { return read_profile_text(from, "p.yaml"); };
  CHECK(read(text).engine_outputs == EngineOutputs::full);
  CHECK(read(text).prices_timeframe.empty());
  CHECK(read(text + "\nengine: {outputs: full}\n").engine_outputs == EngineOutputs::full);
  CHECK(read(text + "\nengine: {outputs: matches-only}\n").engine_outputs == EngineOutputs::matches_only);
  CHECK(read(text + "\nprices: {timeframe: 5m}\n").prices_timeframe == "5m");
  CHECK(error_of(text + "\nengine: {outputs: some}\n").find("engine.outputs: 'some' is not one of matches-only, full") !=
        std::string::npos);
  CHECK(error_of(text + "\nprices: {timeframe: 7m}\n").find("prices.timeframe: ") != std::string::npos);
  for (const auto& [said, serves] : {std::pair("none", false), {"metrics", true}, {"fluss", false}, {"both", true}})
    CHECK(read(replaced(text, "export: none", std::string("export: ") + said)).monitoring.serves_metrics() == serves);
}

TEST_CASE("A limit that is not wanted is said to be none, and then is not set") {
  const Profile profile = read_profile_text(replaced(default_text(), "leverageMax: 5 ", "leverageMax: none "), "p.yaml");
  REQUIRE_FALSE(profile.limits.leverage_max);
  REQUIRE(profile.limits.position_max);
}

TEST_CASE("Every limit can be set by the name that risk show prints, and unknown names list the known ones") {
  ChangeLimits change;
  const auto shown = limits_as_text(read_profile(TALLY_SOURCE_DIR "/cfg/default.yaml").limits, PickerKey::account_and_source);
  for (const auto& [name, value] : shown) set_limit(change, name + "=" + value);
  REQUIRE(change.picker_key == PickerKey::account_and_source);
  REQUIRE(limits_as_text(change.limits, *change.picker_key) == shown);
  set_limit(change, "maxOpenPositions=none");
  REQUIRE_FALSE(change.limits.open_positions_max);
  REQUIRE(refusal_of(change, "maxPositions=1").find("Valid limits: positionMax") != std::string::npos);
  REQUIRE(refusal_of(change, "positionMax=-1") == "positionMax: '-1' must not be negative");
  REQUIRE(refusal_of(change, "drawdownMax=50").starts_with("drawdownMax: is a fraction of peak equity"));
  REQUIRE(refusal_of(change, "positionMax") == "'positionMax' is not of the form name=value");
  REQUIRE(refusal_of(change, "tradepickerKey=source") == "tradepickerKey: 'source' is not one of account, account_and_source");
}

TEST_CASE("A limit that is set alone leaves the picker's key as it is") {
  ChangeLimits change;
  set_limit(change, "maxOpenPositions=2");
  REQUIRE_FALSE(change.picker_key);
}

TEST_CASE("A budget is a source and a weight that is exact, or none") {
  REQUIRE(budget_change("crossing=0.123456789").weight == Ratio::parse("0.123456789"));
  REQUIRE(budget_change("crossing=none").source == SignalSourceId("crossing"));
  REQUIRE_FALSE(budget_change("crossing=none").weight);
  for (const auto& [text, why] : {std::pair{"crossing", "'crossing' is not of the form name=value"},
                                  {"=1", "'=1' does not specify a source"},
                                  {"crossing=-1", "crossing: '-1' must not be negative"},
                                  {"crossing=much", "'much' is not a decimal number"}}) {
    CAPTURE(text);
    try {
      budget_change(text);
      FAIL("accepted");
    } catch (const std::invalid_argument& error) {
      REQUIRE(std::string(error.what()).find(why) != std::string::npos);
    }
  }
}

TEST_CASE("A profile speaks of budgets and the picker's key, or leaves both as they are") {
  const OperatorId by("profile");
  const Profile shipped = read_profile(TALLY_SOURCE_DIR "/cfg/default.yaml");
  REQUIRE(limits_command(shipped, {}, by).picker_key == PickerKey::account);
  REQUIRE(changes_nothing_at_first(budgets_command(shipped, {}, by).value()));

  std::string text = replaced(default_text(), "enforce: false", "enforce: true");
  text = replaced(text, "sources: {}", "sources: {crossing: 0.4, breakout: 0.3}");
  const ChangeBudgets said = budgets_command(read_profile_text(text, "p.yaml"), {}, by).value();
  REQUIRE(said.on == true);
  REQUIRE(said.others_none);
  REQUIRE(said.budgets.size() == 2);
  REQUIRE(said.budgets[0].weight == Ratio::parse("0.4"));
  REQUIRE_FALSE(changes_nothing_at_first(said));

  std::string older = default_text();
  older.erase(older.find("budgets:"), older.find("dedupe:") - older.find("budgets:"));
  older.erase(older.find("  key: account "), older.find("  maxOpenPositions") - older.find("  key: account "));
  const Profile before = read_profile_text(older, "p.yaml");
  REQUIRE_FALSE(limits_command(before, {}, by).picker_key);
  REQUIRE_FALSE(budgets_command(before, {}, by));
}
