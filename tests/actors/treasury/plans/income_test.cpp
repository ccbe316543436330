// The reinvestment of a plan's dividends and interest.
#include "tests/actors/treasury/plans/saving_account.hpp"

using namespace tally;
using namespace tally::account;

TEST_CASE_METHOD(SavingAccount, "Dividends stay cash unless the plan reinvests them") {
  if (GENERATE(false, true)) reinvest(Reinvestment::never);
  dividend("A", "5");
  CHECK(holds() == "60 A, 40 B, 0 free");
  CHECK(reinvest(Reinvestment::once) == "");
  CHECK(holds() == "62 A, 41 B, 0 free");
  dividend("A", "5");
  CHECK(holds() == "62 A, 41 B, 0 free");
  check_settled();
}

TEST_CASE_METHOD(SavingAccount, "A reinvested dividend buys the part that is furthest below its weight, and sells nothing") {
  reinvest(Reinvestment::always);
  move("A", "130");
  dividend("A", "10");
  CHECK(holds() == "60 A, 46 B, 0 free");
  reinvest(Reinvestment::never);
  dividend("A", "10");
  CHECK(holds() == "60 A, 46 B, 0 free");
  check_settled();
}

TEST_CASE_METHOD(SavingAccount, "Small dividends wait until they buy a lot together") {
  reinvest(Reinvestment::always);
  const std::size_t before = orders();
  dividend("A", "1");
  CHECK(orders() == before);
  dividend("B", "1");
  CHECK(holds() == "61 A, 40 B, 0 free");
  check_settled();
}

TEST_CASE_METHOD(SavingAccount, "A dividend that is only announced buys nothing") {
  reinvest(Reinvestment::always);
  dividend("A", "10", 3);
  dividend("B", "5");
  CHECK(holds() == "61 A, 41 B, 0 free");
  deposit(100);
  CHECK(of("bob-hold-A").cash >= Money{});
  pass_days(4);
  CHECK(holds() == "65 A, 44 B, 0 free");
  check_settled();
}

TEST_CASE_METHOD(SavingAccount, "A dividend that an operator books is invested when the broker's balance shows it") {
  balance = Money::whole(20'000);
  trades_move_balance = true;
  run(RequestReconciliation{key(), "operator"});
  reinvest(Reinvestment::always);
  dividend("A", "5");
  run(RequestReconciliation{key(), "operator"});
  CHECK(holds() == "60 A, 40 B, 0 free");
  *balance += Money::whole(300);
  run(RequestReconciliation{key(), "operator"});
  CHECK(holds() == "62 A, 41 B, 0 free");
}

TEST_CASE_METHOD(SavingAccount, "Reinvested income keeps the cash weight, and leaves a kept deposit alone") {
  change({holding("A", "0.5")});
  rebalance();
  const DepositFunds kept{key(), bob, Money::whole(5'000)};
  submit(KeepCash{key(), ada, bob, kept.key});
  run(kept);
  REQUIRE(holds() == "50 A, 10000 free");
  reinvest(Reinvestment::always);
  dividend("A", "4");
  CHECK(holds() == "52 A, 10000 free");
  move("A", "400");
  dividend("A", "10");
  CHECK(position("bob-hold-A") == "52");
  check_settled();
}

TEST_CASE_METHOD(SavingAccount, "Interest on the free cash is reinvested too") {
  change({holding("A", "0.5")});
  rebalance();
  reinvest(Reinvestment::always);
  AccountFact interest{FactKind::interest, rig.now};
  interest.investor = bob;
  interest.broker_amount = Money::whole(400);
  REQUIRE(run(BookFact{key(), ada, interest, std::vector{FactHolder{bob, {}, {}, Money::whole(1)}}}) == "");
  CHECK(holds() == "52 A, 5200 free");
  check_settled();
}

TEST_CASE_METHOD(SavingAccount, "Reinvested income first pays the fees that are due") {
  owe_fee();
  reinvest(Reinvestment::always);
  dividend("B", "6");
  CHECK(unpaid_fees(treasury(), bob) == Money{});
  CHECK(holds() == "60 A, 41 B, 0 free");
  check_settled();
}

TEST_CASE_METHOD(SavingAccount, "A group's member and a foreign part buy with their own income") {
  const bool is_group = GENERATE(false, true);
  if (is_group) {
    change({rotation("1")});
    signal("C", 1);
  } else {
    change({foreign_part("1")});
  }
  rebalance();
  pass(10);
  REQUIRE(holds() == (is_group ? "50 B, 50 C, 0 free" : "200 US, 0 free"));
  reinvest(Reinvestment::always);
  dividend(is_group ? "B" : "US", "4");
  CHECK(holds() == (is_group ? "51 B, 51 C, 0 free" : "208 US, 0 free"));
  check_settled();
}

TEST_CASE_METHOD(SavingAccount, "The income of an imported holding outside the plan goes to the plan") {
  import_club({{"dee", "C", "50"}});
  submit(FollowPlan{key(), ada, InvestorId("dee"), main});
  reinvest(Reinvestment::always);
  dividend("C", "10");
  CHECK(position("dee-hold-A") == "3");
  CHECK(position("dee-hold-B") == "2");
}

TEST_CASE_METHOD(SavingAccount, "A reinvestment needs a plan, and its retry changes nothing") {
  CHECK(run(ReinvestIncome{key(), ada, PlanId("mian")}) == "UNKNOWN_PLAN");
  const ReinvestIncome command{key(), ada, main};
  run(command);
  dividend("A", "5");
  CHECK(run(command) == "");
  CHECK(holds() == "60 A, 40 B, 0 free");
  CHECK(run(ReinvestIncome{command.key, ada, main, Reinvestment::always}) == "KEY_REUSED");
}

TEST_CASE_METHOD(SavingAccount, "A dividend does not make a leveraged part buy with its gains") {
  change({part("A", "1", 2)});
  rebalance();
  const std::string before = holds();
  REQUIRE(before == "200 A, 0 free");
  reinvest(Reinvestment::always);
  const bool has_gained = GENERATE(false, true);
  if (has_gained) move("A", "120");
  dividend("A", "1");
  CHECK(holds() == (has_gained ? before : "204 A, 0 free"));
  check_settled();
}

TEST_CASE_METHOD(SavingAccount, "Income waits until the minimum commission is a small part of its order") {
  change({holding("A", "1")});
  rebalance();
  submit(CommissionsReported{{{ProductId("A"), Ratio{}, Money::whole(5)}}, rig.now});
  reinvest(Reinvestment::always);
  dividend("A", "4");
  CHECK(holds() == "100 A, 0 free");
  dividend("A", "2");
  CHECK(holds() == "105 A, 0 free");
}
