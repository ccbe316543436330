// No investor takes out more than is theirs, whatever lies in their hands.
#include "tests/support/catch.hpp"
#include "tests/actors/subscription/world.hpp"

using namespace tally;
using namespace tally::world;

TEST_CASE("What one subscription lost beyond its cash is not paid out of the others' money") {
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
  // At 130 the short has lost 1,500: 500 more than lay there. Of 1,000 that are unallotted 500 are left.
  const auto more = world.withdraw("ada", Money::whole(501), "w1", Price::whole(130), false);
  CHECK(all<WithdrawalSettled>(more).empty());
  CHECK(one<CommandDenied>(more).rule == RuleId("INSUFFICIENT_CASH"));
  CHECK(one<WithdrawalSettled>(world.withdraw("ada", Money::whole(500), "w2", Price::whole(130), false)).paid ==
        Money::whole(500));
  CHECK(virtual_capital(world.investor("ada")) == Money{});
}
