// Tests that an investor cannot withdraw more than their equity, even if they have more unallotted cash.
#include "tests/support/catch.hpp"
#include "tests/actors/subscription/world.hpp"

using namespace tally;
using namespace tally::world;

TEST_CASE("A subscription's loss beyond its capital reduces the amount that its investor can withdraw") {
  World world;
  SubscriptionTerms terms = usual_terms();
  terms.leverage_max = Ratio::whole(5);
  terms.risk_fraction = Ratio::whole(1);
  world.deposit("ada", Money::whole(2'000), "d1");
  world.add("ada-1", "ada", Money::whole(1'000), terms);
  world.signal(-1, "s1", Price::whole(100), Ratio::parse("0.2"));
  world.fill_all(Price::whole(100));
  const Quantity held = world.subscription("ada-1").position;
  REQUIRE(held == Quantity::whole(-50));
  // At 130 the short has lost 1,500, which is 500 more than its capital. That leaves 500 of the unallotted 1,000.
  const auto more = world.withdraw("ada", Money::whole(501), "w1", Price::whole(130), false);
  CHECK(all<WithdrawalSettled>(more).empty());
  CHECK(one<CommandDenied>(more).rule == RuleId("INSUFFICIENT_CASH"));
  CHECK(one<WithdrawalSettled>(world.withdraw("ada", Money::whole(500), "w2", Price::whole(130), false)).paid ==
        Money::whole(500));
  CHECK(virtual_capital(world.investor("ada")) == Money{});
}
