// Refusal codes: a program decides whether to retry from the code, which does not depend on the wording of the refusal.
#include <boost/json.hpp>
#include <future>

#include "actors/host/live/outcome.hpp"
#include "node/account/admission/admit.hpp"
#include "node/account/admission/opening_comparison.hpp"
#include "node/core/failure.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/venue/bar_shower.hpp"
#include "node/venue/venue_protocol.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/support/catch.hpp"
#include "tests/node/account_story.hpp"
#include "tests/node/venue_process/venue_at_home.hpp"

using namespace tally;
namespace json = boost::json;

namespace {

constexpr const char* mentions_a_code = "INLET_FULL: the last alert was IMPOSSIBLE_PRICE: SPY";

template <class Call>
Refused refusal_thrown_by(Call call) {
  try {
    call();
  } catch (const Refused& refused) {
    return refused;
  }
  FAIL("nothing was refused");
  return Refused("");
}

Refused received(const json::object& response) {
  return refusal_thrown_by([&] { throw_if_failed(json::parse(json::serialize(response)).as_object()); });
}

venue_protocol::Taken taken_in(const std::string& line) {
  return std::get<venue_protocol::Taken>(venue_protocol::read_from_venue(line));
}

Outcome outcome_of_showing(AccountNode& node, const BarObserved& bar) {
  const auto outcome = std::make_shared<std::promise<Outcome>>();
  auto result = outcome->get_future();
  node.show({&bar, 1}, "test:bars", [outcome](const Outcome& answer) { outcome->set_value(answer); });
  return result.get();
}

}  // namespace

TEST_CASE("Opening balances are refused before the broker's first report, unless they may differ") {
  const MemoryJournal journal;
  ShardReading entities(journal, Symbol("demo"), ShardReading::FromNothing{});
  AdmissionContext context{.journal = &journal, .account = Symbol("demo"), .now = Time{}, .entities = &entities};
  context.venue = [] { return VenueCondition{.external = true}; };
  ImportBalances table{IdempotencyKey("opening"), OperatorId("ada"), {}};
  CHECK(check_balance_import(table, context).starts_with("OPENING_UNVERIFIED"));
  table.allow_difference = true;
  CHECK(check_balance_import(table, context).empty());
}

TEST_CASE("A bar that the boundary refuses has the rule as its code, and the refusal is permanent") {
  BarObserved in_2099 = bar_of(1), high_below_low = bar_of(1);
  in_2099.closed_at = {4'070'908'800 * ns_per_s};
  high_below_low.high = Price::whole(470);
  const std::pair<BarObserved, std::string> rows[] = {
      {bar_of(1, "-100"), "IMPOSSIBLE_PRICE"}, {in_2099, "IMPOSSIBLE_TIME"}, {high_below_low, "IMPOSSIBLE_BAR"}};

  AccountStory story;
  const Outcome accepted = outcome_of_showing(story.node(), bar_of(0));
  CHECK(accepted.accepted);
  CHECK(accepted.code.empty());
  for (const auto& [bar, code] : rows) {
    CAPTURE(code);
    const Outcome outcome = outcome_of_showing(story.node(), bar);
    CHECK_FALSE(outcome.accepted);
    CHECK(outcome.code == code);
    CHECK(is_permanent_refusal(outcome.code));
    CHECK(refusal_thrown_by([&] { throw_if_not_recorded(outcome); }).code == code);
  }
}

TEST_CASE("A venue server returns the code of a refused bar to its client") {
  VenueAtHome venue(venue_test_profile());
  BarShower client(venue.server.address());
  const BarObserved negative = bar_of(0, "-100"), valid = bar_of(0);
  CHECK(refusal_thrown_by([&] { client.show({&negative, 1}, "test"); }).code == "IMPOSSIBLE_PRICE");
  CHECK_NOTHROW(client.show({&valid, 1}, "test"));
}

TEST_CASE("A refusal code survives both protocols, whatever the text says") {
  const Refused refused = received(failure_json(Refused("any wording", "IMPOSSIBLE_BAR")));
  CHECK(refused.code == "IMPOSSIBLE_BAR");
  CHECK(std::string(refused.what()) == "any wording");

  const auto taken = taken_in(venue_protocol::text_of(venue_protocol::Taken{7, false, "any wording", "IMPOSSIBLE_BAR"}));
  CHECK(taken.code == "IMPOSSIBLE_BAR");
  CHECK(taken.refusal == "any wording");
  CHECK(taken_in(venue_protocol::text_of(venue_protocol::Taken{8, true, "", ""})).code.empty());
}

TEST_CASE("A refusal with an empty code is not permanent, even if its text mentions a code") {
  const Refused local = refusal_thrown_by([] { throw_if_not_recorded({false, mentions_a_code, 0, {}}); });
  const auto taken = taken_in(venue_protocol::text_of(venue_protocol::Taken{7, false, mentions_a_code, ""}));
  for (const std::string& code : {local.code, received(failure_json(local)).code, taken.code}) {
    CHECK(code.empty());
    CHECK_FALSE(is_permanent_refusal(code));
  }
  CHECK_FALSE(is_permanent_refusal("INLET_FULL"));
  CHECK_FALSE(is_permanent_refusal(mentions_a_code));
}
