// A flatten is complete when only dust is left.
#include "actors/rules/given_back.hpp"
#include "node/client/stop_watch.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

const SubscriptionId ada_one("ada-one");

// Whether a flatten of this position counts as complete after `event`. The lot size is 0.001.
bool is_flat_after(const char* position, Message event) {
  const Symbol account("demo");
  auto journal = std::make_shared<MemoryJournal>();
  Entry entry;
  entry.offset = entry.correlation = 1;
  entry.events.push_back({{}, 0, std::move(event)});
  static_cast<Journal&>(*journal).append(account, entry);
  const Quantity held = Quantity::parse(position);
  ClosedPositions positions{{ada_one, {ProductId("COIN"), held, held, Quantity::parse("0.001")}}};
  return StopWatch([&] { return journal; }, account, 0).wait(positions, {});
}

FillSplit sale_of(const char* quantity) {
  FillSplit split;
  split.rows.push_back({{ada_one, 1}, InvestorId("ada"), -Quantity::parse(quantity), {}, {}, {}});
  return split;
}

IntentReleased exit_released(const char* quantity, RuleId rule) {
  return {{ada_one, 1}, ProductId("COIN"), -Quantity::parse(quantity), rule, ""};
}

}  // namespace

TEST_CASE("A flatten ends if less than a lot is left, or less than the venue accepts") {
  CHECK(is_flat_after("0.024975", sale_of("0.024")));
  CHECK_FALSE(is_flat_after("0.024975", sale_of("0.023")));
  CHECK(is_flat_after("0.002", exit_released("0.002", given_back::notional_below_minimum)));
  CHECK_FALSE(is_flat_after("0.5", exit_released("0.002", given_back::notional_below_minimum)));
  CHECK_FALSE(is_flat_after("0.002", exit_released("0.002", RuleId("ORDER_REJECTED"))));
}
