// `tally fee collect`: the sales for fees that an investor's cash does not cover.
#include "tests/actors/treasury/plans/saving_account.hpp"

using namespace tally;
using namespace tally::account;

TEST_CASE_METHOD(SavingAccount, "Collecting a fee sells little more than the fee, and restores no weights") {
  add("cy", 20'000);
  if (GENERATE(false, true)) submit(FollowPlan{key(), ada, bob});
  owe_fee();
  const CollectFees command{key(), ada};
  CHECK(run(command) == "");
  CHECK(holds() == "59 A, 40 B, 0 free");
  CHECK(holds("cy") == "118 A, 80 B, 0 free");
  CHECK(books("manager").unallotted == Money::whole(360));
  const std::size_t before = orders();
  CHECK(collect() == "");
  move("A", "140");
  CHECK(run(command) == "");
  CHECK(orders() == before);
  check_settled();
}

TEST_CASE_METHOD(SavingAccount, "Fees can be collected from one investor or from one plan") {
  submit(SetPlan{key(), ada, {PlanId("other"), {holding("A", "1")}}});
  run(FollowPlan{key(), ada, InvestorId("cy"), PlanId("other"), Money::whole(10'000)});
  owe_fee();
  CHECK(run(CollectFees{key(), ada, bob, main}) == "NAME_MISSING");
  CHECK(run(CollectFees{key(), ada, InvestorId("bo")}) == "UNKNOWN_INVESTOR");
  CHECK(run(CollectFees{key(), ada, {}, PlanId("mian")}) == "UNKNOWN_PLAN");
  CHECK(run(GENERATE(false, true) ? CollectFees{key(), ada, bob} : CollectFees{key(), ada, {}, main}) == "");
  CHECK(unpaid_fees(treasury(), bob) == Money{});
  CHECK(holds("cy") == "100 A, 0 free");
  check_settled();
}

TEST_CASE_METHOD(SavingAccount, "Nothing is sold for a fee that an announced dividend will cover") {
  owe_fee();
  const bool covers = GENERATE(false, true);
  dividend("B", covers ? "4" : "1", 3);
  collect();
  CHECK(position("bob-hold-A") == (covers ? "60" : "59"));
  pass_days(5);
  CHECK(books("manager").unallotted >= Money::whole(120));
  check_settled();
}

TEST_CASE_METHOD(SavingAccount, "A fee's sale that falls short is followed by another") {
  owe_fee();
  unfilled = {"A"};
  collect();
  CHECK(run(CollectFees{key(), ada, bob}) == "WITHDRAWAL_IN_PROGRESS");
  CHECK(run(FollowPlan{key(), ada, bob}) == "PLAN_IN_USE");
  price("A", "115");
  unfilled.clear();
  pass(10);
  CHECK(unpaid_fees(treasury(), bob) == Money{});
  CHECK(holds() == "58 A, 40 B, 0 free");
  check_settled();
}

TEST_CASE_METHOD(SavingAccount, "A fee's sale waits for its market, and a collection that cannot sell ends") {
  owe_fee();
  const bool is_rejected = GENERATE(false, true);
  if (is_rejected) rejected = {"A"};
  set_market("A", is_rejected);
  collect();
  pass(60);
  CHECK(position("bob-hold-A") == "60");
  set_market("A", true);
  pass(3'600);
  CHECK(position("bob-hold-A") == (is_rejected ? "60" : "59"));
  CHECK((unpaid_fees(treasury(), bob) > Money{}) == is_rejected);
  check_settled();
}

TEST_CASE_METHOD(SavingAccount, "A foreign part converts the proceeds of its sale for a fee") {
  change({foreign_part("1")});
  rebalance();
  set_fee();
  price("US", "110", "0.5");
  submit(ChargeFees{key(), ada});
  REQUIRE(unpaid_fees(treasury(), bob) == Money::whole(100));
  collect();
  CHECK(unpaid_fees(treasury(), bob) == Money{});
  CHECK(holds() == "198 US, 0 free");
  check_settled();
}

TEST_CASE_METHOD(SavingAccount, "Collecting fees does not buy a flattened part again") {
  owe_fee();
  run(FlattenPositions{key(), ada, "test", {ScopeKind::subscription, Symbol("bob-hold-B")}, {SubscriptionId("bob-hold-B")}});
  collect();
  deposit(1'000);
  CHECK(position("bob-hold-B") == "0");
  CHECK(unpaid_fees(treasury(), bob) == Money{});
}

TEST_CASE_METHOD(SavingAccount, "Nothing is sold for a few cents of fees, or while the books are in doubt") {
  const bool is_small = GENERATE(false, true);
  set_fee();
  move("A", is_small ? "100.05" : "120");
  REQUIRE(unpaid_fees(treasury(), bob) > Money{});
  if (!is_small) submit(InvariantBroken{"a test", {{Treasury::kind, rig.shard()}}, rig.now});
  CHECK(collect() == (is_small ? "" : "INVARIANT_BROKEN"));
  CHECK(holds() == "60 A, 40 B, 0 free");
}

TEST_CASE_METHOD(SavingAccount, "A short position above its leverage limit is not reduced for a fee that another part can pay") {
  change({holding("A", "0.1"), part("B", "0.9")});
  signal("B", -1, "0.5");
  rebalance();
  REQUIRE(holds() == "10 A, -90 B, 0 free");
  move("B", "101");
  set_fee();
  move("A", "120");
  REQUIRE(unpaid_fees(treasury(), bob) > Money{});
  collect();
  CHECK(holds() == "9 A, -90 B, 0 free");
  CHECK(unpaid_fees(treasury(), bob) == Money{});
}

TEST_CASE_METHOD(SavingAccount, "A collection does not cancel a purchase that waits for its market") {
  change({foreign_part("1")});
  rebalance();
  set_fee();
  reinvest(Reinvestment::always);
  set_market("US", false);
  dividend("US", "5");
  submit(ChargeFees{key(), ada});
  REQUIRE(unpaid_fees(treasury(), bob) == Money::whole(50));
  collect();
  CHECK(unpaid_fees(treasury(), bob) == Money{});
  set_market("US", true);
  pass(3'600);
  CHECK(holds() == "209 US, 0 free");
  check_settled();
}

TEST_CASE_METHOD(SavingAccount, "A sale that waits for its market is cancelled if the fee is undone, or if a deposit covers it") {
  owe_fee();
  set_market("A", false);
  collect();
  pass(60);
  const bool deposits = GENERATE(false, true);
  if (deposits) {
    deposit(200);
  } else {
    const auto is_fee = [](const auto& kept) { return kept.second.id.kind == BookingKind::fee; };
    const BookingId fee = std::ranges::find_if(treasury().bookings.kept, is_fee)->second.id;
    REQUIRE(run(ReverseBooking{key(), ada, fee.kind, fee.number, "wrong rate"}) == "");
  }
  set_market("A", true);
  pass(3'600);
  CHECK(position("bob-hold-A") == "60");
  CHECK(unpaid_fees(treasury(), bob) == Money{});
  check_settled();
}
