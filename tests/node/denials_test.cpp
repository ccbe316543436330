// Tests of how a node counts, logs and reports denials.
#include "node/account/denials.hpp"

#include <spdlog/sinks/ostream_sink.h>
#include <spdlog/spdlog.h>

#include <sstream>

#include "node/account/denial_log.hpp"
#include "tests/support/catch.hpp"
#include "tests/node/account_story.hpp"

using namespace tally;

namespace {

Entry denied(const char* rule, Offset offset) {
  Entry entry;
  entry.offset = offset;
  entry.at = {static_cast<std::int64_t>(offset) * ns_per_s};
  RiskRejected rejected;
  rejected.rule = RuleId(rule);
  rejected.reason = "3 open of 3 allowed";
  entry.events.push_back({{}, 0, rejected});
  return entry;
}

// Captures the log output during its lifetime.
class Log {
 public:
  Log() : before_(spdlog::default_logger()) {
    spdlog::set_default_logger(std::make_shared<spdlog::logger>("test", std::make_shared<spdlog::sinks::ostream_sink_mt>(text_)));
  }
  ~Log() { spdlog::set_default_logger(before_); }
  std::size_t lines() const {
    const std::string text = text_.str();
    return static_cast<std::size_t>(std::count(text.begin(), text.end(), '\n'));
  }
  std::string text() const { return text_.str(); }

 private:
  std::ostringstream text_;
  std::shared_ptr<spdlog::logger> before_;
};

}  // namespace

TEST_CASE("Denials are counted by rule, most frequent first, and a halt lasts until trading is resumed") {
  Denials denials;
  denials.fold(denied("RARE", 1));
  for (Offset i = 2; i < 5; ++i) denials.fold(denied("OFTEN", i));
  Entry halt;
  halt.at = {7 * ns_per_s};
  halt.events.push_back({{}, 0, TradingHalted{IdempotencyKey("h"), OperatorId("ada"), RuleId("TRADING_HALTED"), "drill", {}}});
  denials.fold(halt);
  REQUIRE(denials.stops().size() == 1);
  CHECK_FALSE(denials.stops()[0].until);
  CHECK(text_of(denials.stops()[0]) == "1970-01-01T00:00:07Z TRADING_HALTED: drill (ada)");
  Entry rearmed;
  rearmed.at = {9 * ns_per_s};
  rearmed.events.push_back({{}, 0, TradingRearmed{}});
  denials.fold(rearmed);
  CHECK(denials.stops()[0].until == rearmed.at);
  const auto rows = denials.by_rule();
  REQUIRE(rows.size() == 2);
  CHECK(text_of(rows[0]) == "OFTEN: 3 open of 3 allowed (3 times)");
  CHECK(rows[0].first.ns == 2 * ns_per_s);
  CHECK(rows[0].last.ns == 4 * ns_per_s);
  CHECK(text_of(rows[1]) == "RARE: 3 open of 3 allowed");
}

TEST_CASE("An intent that violates the venue's limits counts as a denial, but an order that the venue ended does not") {
  const auto counted = [](const char* rule) {
    Entry entry;
    IntentReleased released;
    released.rule = RuleId(rule);
    entry.events.push_back({{}, 0, released});
    Denials denials;
    denials.fold(entry);
    return denials.by_rule().size();
  };
  for (const char* rule :
       {"NOT_TRADING", "LOT_NOT_OF_VENUE", "QUANTITY_BELOW_MINIMUM", "NOTIONAL_BELOW_MINIMUM", "BELOW_MIN_LOT"})
    CHECK(counted(rule) == 1);
  for (const char* rule : {"ORDER_CANCELED", "FILLED"}) CHECK(counted(rule) == 0);
}

TEST_CASE("The log has each rule's first denial at once, and a flood of them as one line in ten seconds") {
  const Log log;
  DenialLog denials;
  const DenialLog::Clock::time_point now{};
  for (Offset i = 1; i <= 1'000; ++i) denials.take(denied("OPEN_LIMIT_EXCEEDED", i), now);
  CHECK(log.lines() == 1);
  CHECK(log.text().find("OPEN_LIMIT_EXCEEDED: 3 open of 3 allowed") != std::string::npos);
  denials.take(denied("OTHER", 1'001), now);
  CHECK(log.lines() == 2);
  denials.take(denied("OPEN_LIMIT_EXCEEDED", 1'002), now + DenialLog::between_lines);
  CHECK(log.lines() == 3);
  CHECK(log.text().find("999 earlier denials were not logged") != std::string::npos);
}

TEST_CASE("An obviously mistaken command is refused at admission, and a doubtful one gets a warning") {
  AccountStory story;
  story.deposit("ada", "1000");
  AddSubscription add;
  add.investor = InvestorId("ada");
  add.subscription = SubscriptionId("ada-1");
  add.source = SignalSourceId("trend");
  add.product = ProductId("BTC");
  add.capital = Money::whole(10);
  add.terms.risk_fraction = Ratio::parse("0.02");
  add.terms.leverage_max = Ratio::whole(2);
  const Offset before = story.journal().end(story.account());
  const Outcome unknown = story.say(add);
  CHECK_FALSE(unknown.accepted);
  CHECK(unknown.refusal == "PRODUCT_UNKNOWN: this account has no product 'BTC'. Its products are BTC-USD, EUR-USD, SPY");
  HaltTrading halt;
  halt.reason = std::string(5'000, 'x');
  CHECK(story.say(halt).refusal == "TEXT_TOO_LONG: reason is longer than 4096 bytes");
  CHECK(story.journal().end(story.account()) == before);

  story.signal("trend", "SPY", 1);
  add.product = ProductId("BTC-USD");
  CHECK(story.say(add).notes.empty());
  add.subscription = SubscriptionId("ada-2");
  add.source = SignalSourceId("trnd");
  const Outcome doubtful = story.say(add);
  CHECK(doubtful.accepted);
  REQUIRE(doubtful.notes.size() == 1);
  CHECK(doubtful.notes[0] == "no signal has been received from source 'trnd' yet. Known sources: trend");
}
