// Tests of how an investment plan (model portfolio) invests deposits.
#include "tests/actors/treasury/plans/plan_account.hpp"

using namespace tally;
using account::PlanAccount;

TEST_CASE_METHOD(PlanAccount, "One command adds an investor to the open positions, however often it is repeated") {
  const FollowPlan command{key(), ada, bob, main, Money::whole(10'000), "Bob Lee"};
  for (int attempt = 0; attempt < 2; ++attempt) {
    CHECK(run(command) == "");
    CHECK(holds() == "60 A, 40 B, 0 free");
    restart();
  }
  CHECK(rig.last<IntentCreated>().signal == command.key);
  CHECK(rig.last<InvestorNamed>().name == "Bob Lee");
  CHECK(add("bob", 10'000) == "INVESTOR_EXISTS");
  check_settled();
}

TEST_CASE_METHOD(PlanAccount, "A deposit goes first to the part that is furthest below its weight, and sells nothing") {
  add("bob", 10'000);
  move("A", "150");
  deposit(1'000);
  CHECK(holds() == "60 A, 50 B, 0 free");
  deposit(6'000);
  CHECK(holds() == "80 A, 80 B, 0 free");
  check_settled();
}

TEST_CASE_METHOD(PlanAccount, "The part of a deposit that no active plan part receives stays in cash") {
  change({part("A", "0.5"), part("B", "0.3")});
  add("bob", 10'000);
  CHECK(holds() == "50 A, 30 B, 2000 free");
  ChangeSubscription off{key(), SubscriptionId("bob-source-B"), bob, terms()};
  off.terms.active = false;
  submit(off);
  deposit(10'000);
  CHECK(holds() == "100 A, 30 B, 7000 free");
}

TEST_CASE_METHOD(PlanAccount, "A deposit is invested only after its arrival is confirmed") {
  balance = Money::whole(10'000);
  submit(RequestReconciliation{key(), "operator"});
  add("bob", 5'000);
  submit(RequestReconciliation{key(), "operator"});
  rebalance();
  REQUIRE(holds() == "5000 free");
  SECTION("by the balance") {
    balance = Money::whole(15'000);
    run(RequestReconciliation{key(), "operator"});
    CHECK(holds() == "30 A, 20 B, 0 free");
  }
  SECTION("by an operator") {
    run(AdvanceTransfer{key(), ada, first_automatic_transfer, TransferAction::confirm});
    CHECK(holds() == "30 A, 20 B, 0 free");
  }
  SECTION("so a typing mistake never trades") {
    CHECK(undo_deposit(2) == "");
    CHECK(orders() == 0);
  }
  check_settled();
}

TEST_CASE_METHOD(PlanAccount, "A payout that needs a pending deposit waits until the deposit has arrived") {
  add("bob", 10'000);
  balance = Money::whole(10'000);
  submit(RequestReconciliation{key(), "operator"});
  deposit(9'000);
  run(WithdrawFunds{key(), bob, Money::whole(8'000), GENERATE(false, true)});
  CHECK(rig.all<WithdrawalSettled>().empty());
  balance = Money::whole(19'000);
  run(RequestReconciliation{key(), "operator"});
  CHECK(paid() == "8000");
  CHECK(holds() == "66 A, 44 B, 0 free");
}

TEST_CASE_METHOD(PlanAccount, "Kept cash stays free when a later deposit is invested") {
  add("bob", 10'000);
  const DepositFunds kept{key(), bob, Money::whole(50'000)};
  submit(KeepCash{key(), ada, bob, kept.key});
  run(kept);
  deposit(1'000);
  CHECK(holds() == "66 A, 44 B, 50000 free");
  check_settled();
}

TEST_CASE_METHOD(PlanAccount, "A plan can wait for the next signal") {
  change({part("A", "1")}, true);
  add("bob", 10'000);
  CHECK(orders() == 0);
  signal("A", -1);
  CHECK(holds() == "-100 A, 0 free");
}

TEST_CASE_METHOD(PlanAccount, "A halt or a closed market delays the purchase") {
  const bool is_new = GENERATE(false, true), is_halted = GENERATE(false, true), restarts = GENERATE(false, true);
  CAPTURE(is_new, is_halted, restarts);
  change({part("A", "1")});
  if (!is_new) add("bob", 10'000);
  set_market("A", false);
  is_new ? add("bob", 20'000) : deposit(10'000);
  deposit(5'000);
  if (is_halted) submit(HaltTrading{key(), ada, "test", {}});
  wait_seconds(7'200);
  if (restarts) restart();
  set_market("A", true);
  pass(60);
  if (is_halted) {
    CHECK(position("bob-source-A") == (is_new ? "0" : "100"));
    resume();
  }
  CHECK(holds() == "250 A, 0 free");
  CHECK(orders() == (is_new ? 1 : 2));
  CHECK(alerts("ENTRY_EXPIRED") == 0);
  check_settled();
}

TEST_CASE_METHOD(PlanAccount, "A position keeps its stop ratio and level, and its resting stop grows") {
  PlanPart risky = part("A", "1");
  risky.terms.risk_fraction = Ratio::parse("0.05");
  change({risky});
  submit(SetInstructions{key(), ada, {{source, Ratio::whole(1)}}});
  add("bob", 10'000);
  price("A", "110");
  signal("A", 1, "0.5");
  deposit(11'500);
  pass(30);
  CHECK(holds() == "100 A, 0 free");
  CHECK(of("bob-source-A").stop_loss_ratio == Ratio::parse("0.1"));
  const OrderCommanded stop = rig.last<OrderCommanded>();
  CHECK(stop.stop.text() == "90");
  REQUIRE(stop.quantity.text() == "100");

  fill(stop.order, stop.quantity);
  deposit(1'000);
  add("cyd", 10'000);
  rebalance();
  CHECK(holds() == "0 free");
  CHECK(holds("cyd") == "0 free");
  check_settled();
}

TEST_CASE_METHOD(PlanAccount, "A flattened subscription gets its capital, but stays flat") {
  add("bob", 10'000);
  const SubscriptionId flat("bob-source-A");
  submit(FlattenPositions{key(), ada, "test", {ScopeKind::subscription, flat.symbol()}, {flat}});
  deposit(10'000);
  CHECK(holds() == "80 B, 0 free");
  signal("A", 1);
  CHECK(holds() == "120 A, 80 B, 0 free");
}

TEST_CASE_METHOD(PlanAccount, "A group's open positions grow, and its free slots keep their share") {
  change({rotation("1")});
  add("bob", 10'000);
  CHECK(holds() == "50 B, 0 free");
  deposit(10'000);
  CHECK(holds() == "100 B, 0 free");
  signal("C", -1);
  wait_seconds(2);
  deposit(2'000);
  CHECK(holds() == "110 B, -110 C, 0 free");
  check_settled();
}

TEST_CASE_METHOD(PlanAccount, "An amount below one lot is recorded, and is invested with the next deposit") {
  add("bob", 180);
  CHECK(resize_refusal(of("bob-source-B")).text() == "BELOW_MIN_LOT");
  deposit(100);
  CHECK(holds() == "1 A, 1 B, 0 free");
  CHECK(resize_refusal(of("bob-source-A")).empty());
  CHECK(resize_refusal(of("bob-source-B")).empty());
}

TEST_CASE_METHOD(PlanAccount, "A rejected purchase is reported until an operator repeats or accepts it") {
  add("bob", 10'000);
  rejected = {"A"};
  deposit(500);
  CHECK(resize_refusal(of("bob-source-A")).text() == "ORDER_REJECTED");
  rejected.clear();
  const bool accepts = GENERATE(false, true);
  CHECK(run(EnterLate{key(), ada, SubscriptionId("bob-source-A"), 1'000, accepts}) == "");
  CHECK(position("bob-source-A") == (accepts ? "60" : "63"));
  CHECK(resize_refusal(of("bob-source-A")).empty());
}

TEST_CASE_METHOD(PlanAccount, "An undone deposit cancels its open purchase, and a rebalance sells what it has bought") {
  add("bob", 10'000);
  const bool is_queued = GENERATE(false, true);
  is_queued ? void(unfilled = {"A"}) : set_market("A", false);
  deposit(10'000);
  CHECK(undo_deposit(3) == "");
  unfilled.clear();
  set_market("A", true);
  pass(30);
  CHECK(holds() == "60 A, 80 B, -4000 free");
  rebalance();
  CHECK(holds() == "60 A, 40 B, 0 free");
  check_settled();
}

TEST_CASE_METHOD(PlanAccount, "A pending deposit does not pay for the purchase of an undone one") {
  change({part("A", "1")});
  set_market("A", false);
  add("bob", 10'000);
  balance = Money::whole(20'000);
  submit(RequestReconciliation{key(), "operator"});
  deposit(11'000);
  CHECK(undo_deposit(2) == "");
  set_market("A", true);
  pass(10);
  CHECK(holds() == "11000 free");
}

TEST_CASE_METHOD(PlanAccount, "A late entry by hand adds new capital to the position") {
  const SubscriptionId own("A");
  submit(subscription("A", 1'000));
  signal("A", 1);
  CHECK(run(EnterLate{key(), ada, own}) == "ALREADY_ENTERED");
  submit(AllotCapital{key(), ann, own, Money::whole(9'000)});
  const EnterLate command{key(), ada, own};
  CHECK(run(command) == "");
  CHECK(run(command) == "");
  CHECK(holds("ann") == "100 A, 0 free");
  check_settled();
}

TEST_CASE_METHOD(PlanAccount, "A closed investor leaves the plan, and can join it again") {
  add("bob", 10'000);
  run(CloseInvestor{key(), ada, bob});
  CHECK_FALSE(plan_of(treasury(), bob));
  CHECK(run(FollowPlan{key(), ada, bob, main}) == "");
  deposit(5'000);
  CHECK(holds() == "30 A, 20 B, 0 free");
  check_settled();
}

TEST_CASE_METHOD(PlanAccount, "A plan follows a roll") {
  if (GENERATE(false, true)) add_outsider();
  for (const char* product : {"A", "C"}) make_dated(product);
  add("bob", 10'000);
  signal("A", 0);
  ChangeSubscription roll{key(), SubscriptionId("bob-source-A"), bob, terms()};
  roll.product = ProductId("C");
  REQUIRE(submit(roll) == "");
  signal("C", 1);
  add("cyd", 10'000);
  deposit(10'000);
  CHECK(holds() == "120 C, 80 B, 0 free");
  CHECK(holds("cyd") == "40 B, 60 C, 0 free");
}

TEST_CASE_METHOD(PlanAccount, "A plan does not roll while a fully invested follower holds the old contract") {
  for (const char* product : {"A", "C"}) make_dated(product);
  add("bob", 10'000);
  add_outsider();
  move_subscription(ann, subscription("A", 0).subscription, "C");
  rebalance();
  CHECK(holds() == "60 A, 40 B, 0 free");
}

TEST_CASE_METHOD(PlanAccount, "A plan follows the first roll from the underlying") {
  make_dated("A-2099-03-20");
  add_outsider();
  move_subscription(ann, subscription("A", 0).subscription, "A-2099-03-20");
  CHECK(treasury().plans.offered.at(main).parts.front() == part("A-2099-03-20", "0.6"));
}

TEST_CASE_METHOD(PlanAccount, "Moving a subscription to another stock changes no plan and causes no sale") {
  add("bob", 10'000);
  signal("A", 0);
  for (const char* product : {"C", "D"}) move_subscription(bob, SubscriptionId("bob-source-A"), product);
  signal("D", 1);
  rebalance();
  CHECK(treasury().plans.offered.at(main).parts.front() == part("A", "0.6"));
  CHECK(holds() == "60 D, 40 B, 0 free");
}

TEST_CASE_METHOD(PlanAccount, "A plan ignores an addition that was denied because another investor has its name") {
  add_outsider();
  deposit(1'000);
  AddSubscription taken = subscription("A", GENERATE(0, 1'000));
  taken.investor = bob;
  REQUIRE(submit(taken) == "SUBSCRIPTION_TAKEN");
  restart();
  REQUIRE(run(FollowPlan{key(), ada, bob, main}).empty());
  deposit(10'000);
  CHECK(holds() == "60 A, 40 B, 1000 free");
  rebalance();
  CHECK(holds() == "66 A, 44 B, 0 free");
}

TEST_CASE_METHOD(PlanAccount, "A saver's remainders are spent together, so less than one lot stays idle") {
  signal("C", 1);
  signal("D", 1);
  change({part("A", "0.4"), part("B", "0.3"), part("C", "0.2"), part("D", "0.1")});
  add("bob", 40);
  for (int month = 1; month < 25; ++month) {
    deposit(40);
    Money idle = books().unallotted;
    for (const auto& [subscription, holding] : books().holdings) idle += holding.stake.cash;
    CHECK(idle < Money::whole(100));
  }
  CHECK(holds() == "4 A, 3 B, 2 C, 1 D, 0 free");
  check_settled();
}
