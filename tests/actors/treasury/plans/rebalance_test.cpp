// Tests of rebalancing investors to the weights of their investment plan (model portfolio).
#include "tests/actors/treasury/plans/plan_account.hpp"

using namespace tally;
using account::PlanAccount;

TEST_CASE_METHOD(PlanAccount, "A rebalance sells, then buys, with one order for all investors") {
  add("bob", 10'000);
  add("cyd", 20'000);
  move("A", "200");
  const std::size_t before = orders();
  unfilled = {"A"};
  const RebalanceInvestors command{key(), ada, {}, main};
  CHECK(run(command) == "");
  CHECK(orders() == before + 1);
  if (GENERATE(false, true)) restart();
  unfilled.clear();
  CHECK(run(command) == "");
  CHECK(holds() == "48 A, 64 B, 0 free");
  CHECK(holds("cyd") == "96 A, 128 B, 0 free");
  CHECK(rig.last<IntentCreated>().by == ada);
  rebalance();
  CHECK(orders() == before + 2);
  check_settled();
}

TEST_CASE_METHOD(PlanAccount, "Editing a plan causes no trade, and the next rebalance replaces the removed part") {
  add("bob", 10'000);
  signal("C", 1);
  change({part("A", "0.5"), part("C", "0.5")});
  CHECK(holds() == "60 A, 40 B, 0 free");
  CHECK(treasury().plans.followers.at(bob).differs);
  rebalance();
  CHECK(holds() == "50 A, 50 C, 0 free");
  CHECK_FALSE(treasury().plans.followers.at(bob).differs);
  CHECK_FALSE(of("bob-source-B").terms.active);
  change({part("B", "1")});
  rebalance();
  CHECK(holds() == "100 B, 0 free");
  check_settled();
}

TEST_CASE_METHOD(PlanAccount, "A removed part that the plan lists again gives up the money above its weight") {
  add("bob", 10'000);
  change({part("A", "0.2")});
  rebalance();
  REQUIRE(submit(AllotCapital{key(), bob, SubscriptionId("bob-source-B"), Money::whole(8'000)}) == "");
  change({part("A", "0.6"), part("B", "0.4")});
  rebalance();
  CHECK(holds() == "60 A, 40 B, 0 free");
  check_settled();
}

TEST_CASE_METHOD(PlanAccount, "An investor's own lower settings and ceilings outlast a plan's edits") {
  change({part("A", "1", 2)});
  for (const char* name : {"bob", "cyd", "dan"}) add(name, 10'000);
  ChangeSubscription own{key(), SubscriptionId("bob-source-A"), bob, terms()};
  own.terms.leverage_max = Ratio::parse("1.5");
  own.by_investor = true;
  REQUIRE(submit(own) == "");
  submit(SetInvestorCeiling{key(), ada, InvestorId("cyd"), Ratio::whole(2)});
  for (const std::int64_t leverage : {1, 3}) {
    change({part("A", "1", leverage)});
    rebalance();
  }
  CHECK(holds() == "150 A, 0 free");
  CHECK(holds("cyd") == "200 A, 0 free");
  CHECK(holds("dan") == "300 A, 0 free");
}

TEST_CASE_METHOD(PlanAccount, "A plan adopts matching subscriptions, and leaves the others alone") {
  submit(subscription("A", 5'000));
  submit(subscription("D", 5'000));
  signal("A", 1);
  signal("D", 1);
  run(FollowPlan{key(), ada, ann, main});
  CHECK(holds("ann") == "50 A, 50 D, 0 free");
  rebalance();
  CHECK(holds("ann") == "30 A, 50 D, 20 B, 0 free");
  check_settled();
}

TEST_CASE_METHOD(PlanAccount, "A rebalance evens out a group's slots, and moves its pool") {
  change({part("A", "0.5"), rotation("0.5")});
  add("bob", 20'000);
  move("B", "200");
  rebalance();
  CHECK(holds() == "125 A, 31 B, 0 free");
  CHECK(pooled_cash(books()).text() == "6300");
  change({part("A", "1")});
  rebalance();
  CHECK(holds() == "250 A, 0 free");
  check_settled();
}

TEST_CASE_METHOD(PlanAccount, "A sale waits for the open, and a deposit waits for the rebalance") {
  add("bob", 10'000);
  move("A", "200");
  set_market("A", false);
  rebalance();
  deposit(1'000);
  wait_seconds(2 * 86'400);
  CHECK(holds() == "60 A, 40 B, 1000 free");
  set_market("A", true);
  pass(10);
  CHECK(holds() == "51 A, 68 B, 0 free");
  check_settled();
}

TEST_CASE_METHOD(PlanAccount, "Investors wait at most four days for the sales of others") {
  add("cyd", 10'000);
  move("A", "200");
  add("bob", 10'000);
  set_market("A", false);
  rebalance();
  deposit(1'000);
  CHECK(submit(FollowPlan{key(), ada, bob}) == "PLAN_IN_USE");
  wait_seconds(4 * 86'400);
  CHECK(position("bob-source-B") == "44");
  set_market("A", true);
  CHECK(holds("cyd") == "48 A, 64 B, 0 free");
}

TEST_CASE_METHOD(PlanAccount, "A reversal during a sale does not undo the rebalance") {
  add("bob", 10'000);
  move("A", "200");
  unfilled = {"A"};
  rebalance();
  const OrderCommanded sale = rig.last<OrderCommanded>();
  rig.submit(SendSignal{key(), source, ProductId("A"), {-1}, {}});
  rig.to_venue.clear();  // the cancel comes too late
  fill(sale.order, sale.quantity);
  unfilled.clear();
  pass(10);
  CHECK(holds() == "-48 A, 64 B, 0 free");
}

TEST_CASE_METHOD(PlanAccount, "An exit replaces a rebalance's open sale") {
  add("bob", 10'000);
  move("A", "200");
  unfilled = {"A"};
  rebalance();
  signal("A", 1);
  signal("A", 0);
  CHECK(rig.last<OrderCommanded>().quantity.text() == "60");
  unfilled.clear();
  pass(10);
  CHECK(holds() == "64 B, 0 free");
  check_settled();
}

TEST_CASE_METHOD(PlanAccount, "A position can still exit after the broker has refused a rebalance's sale") {
  add("bob", 10'000);
  move("A", "110");
  const bool is_small = GENERATE(false, true);
  is_small ? set_market("A", true, 1'000) : void(rejected = {"A"});
  rebalance();
  pass(300);
  CHECK(holds() == "60 A, 40 B, 0 free");
  CHECK(resize_refusal(of("bob-source-A")).text() == (is_small ? "" : "ORDER_REJECTED"));
  check_settled();
  rejected.clear();
  signal("A", 0);
  CHECK(holds() == "40 B, 0 free");
}

TEST_CASE_METHOD(PlanAccount, "A withdrawal's sale is at least the broker's minimum, and the position can still exit") {
  change({part("A", "1")});
  add("bob", 10'000);
  set_market("A", true, 1'000);
  run(WithdrawFunds{key(), bob, Money::whole(100), true});
  pass(300);
  CHECK(holds() == "90 A, 0 free");
  CHECK(paid() == "100");
  signal("A", 0);
  CHECK(position("bob-source-A") == "0");
}

TEST_CASE_METHOD(PlanAccount, "A rebalance never takes a subscription to its loss limit") {
  add("bob", 10'000);
  ChangeSubscription limit{key(), SubscriptionId("bob-source-A"), bob, terms()};
  limit.loss_limit = Money::whole(5'000);
  submit(limit);
  change({part("A", "0.2"), part("B", "0.8")});
  rebalance();
  CHECK(holds() == "60 A, 40 B, 0 free");
  CHECK(resize_refusal(of("bob-source-A")).text() == "LOSS_LIMIT_OUT_OF_RANGE");
}

TEST_CASE_METHOD(PlanAccount, "A rebalance raises the cash for unpaid fees, also without a plan") {
  const std::int64_t leverage = GENERATE(1, 2);
  submit(SetFeeTerms{key(), ada, {{FactKind::performance_fee, Ratio::parse("0.2"), InvestorId("manager")}}});
  change({part("A", "1", leverage)});
  add("bob", 10'000);
  if (GENERATE(false, true)) submit(FollowPlan{key(), ada, bob});
  move("A", "110");
  REQUIRE(unpaid_fees(treasury(), bob) == Money::whole(200 * leverage));
  CHECK(run(RebalanceInvestors{key(), ada, bob}) == "");
  CHECK(books("manager").unallotted == Money::whole(200 * leverage));
  CHECK(position("bob-source-A") == (leverage == 1 ? "98" : "210"));
  check_settled();
}

// The plan holds one share in another currency, and converts for it.
struct ForeignPlanAccount : PlanAccount {
  ProductDefined us = share("US");
  PlanPart foreign = part("US", "1");

  ForeignPlanAccount() {
    ProductDefined pair = share("USDEUR");
    pair.base_currency = us.currency = "USD";
    us.conversion_pair = pair.product;
    us.conversion_lot = pair.lot;
    submit(pair);
    submit(us);
    price("USDEUR", "0.5");
    price("US", "100", "0.5");
    signal("US", 1);
    foreign.auto_convert = true;
    change({foreign});
  }
};

TEST_CASE_METHOD(ForeignPlanAccount, "A purchase that waits for the end of a halt converts its currency only once") {
  submit(HaltTrading{key(), ada, "test", {}});
  add("bob", 5'000);
  for (int day = 0; day < 3; ++day) {
    wait_seconds(86'400);
    price("USDEUR", "0.5");
    price("US", "100", "0.5");
    pass(60);
  }
  CHECK(orders() == 1);
  resume();
  CHECK(holds() == "100 US, 0 free");
  CHECK(orders() == 2);
  check_settled();
}

TEST_CASE_METHOD(ForeignPlanAccount, "An exit converts its proceeds back, although a purchase waits for the end of a halt") {
  add("bob", 5'000);
  submit(HaltTrading{key(), ada, "test", {}});
  deposit(5'000);
  signal("US", 0);
  pass(60);
  const OrderCommanded last = rig.all<OrderCommanded>().back();
  CHECK(last.batch.product == us.conversion_pair);
  CHECK(last.side == Side::sell);
  CHECK(last.quantity == Quantity::whole(20'000));
}

TEST_CASE_METHOD(ForeignPlanAccount, "A foreign part buys its currency first, and sells it after a sale or an exit") {
  add("bob", 5'000);
  deposit(5'000);
  CHECK(holds() == "200 US, 0 free");
  CHECK(of("bob-source-US").foreign->cash == Money{});
  foreign.weight = Ratio::parse("0.5");
  change({foreign, part("A", "0.5")});
  const bool exits_during_sale = GENERATE(false, true);
  if (exits_during_sale) unfilled = {"US"};
  rebalance();
  unfilled.clear();
  if (exits_during_sale) {  // the sale is filled before its cancel, so the rebalance converts right after the exit
    rig.submit(SendSignal{key(), source, us.product, {0}, {}});
    rig.to_venue.clear();
    settle();
  }
  CHECK(holds() == (exits_during_sale ? "50 A, 0 free" : "50 A, 100 US, 0 free"));
  CHECK(of("bob-source-US").foreign->cash == Money{});
  check_settled();
}

TEST_CASE_METHOD(PlanAccount, "A position whose exit was never filled is sized by its own stop ratio") {
  PlanPart by_risk = part("A", "1");
  by_risk.terms.risk_fraction = Ratio::parse("0.1");
  change({by_risk});
  add("bob", 10'000);
  rejected = {"A"};
  signal("A", GENERATE(std::int8_t{0}, std::int8_t{-1}), "0.5");
  signal("A", 1, "0.2");
  rejected.clear();
  REQUIRE(holds() == "100 A, 0 free");
  deposit(5'000);
  CHECK(holds() == "150 A, 0 free");
  signal("A", 0);
  signal("A", 1, "0.25");
  CHECK(holds() == "60 A, 0 free");
  CHECK(treasury().plans.sources.at({source, ProductId("A")}).stop_ratio_min == Ratio::parse("0.25"));
  check_settled();
}

TEST_CASE_METHOD(PlanAccount, "A rebalance keeps a lot whose sale would end further from the weights") {
  add("bob", 500);
  move("A", "100.5");
  const std::size_t before = orders();
  rebalance();
  CHECK(holds() == "3 A, 2 B, 0 free");
  CHECK(orders() == before);
  check_settled();
}

TEST_CASE_METHOD(PlanAccount, "A flatten cancels the purchases of a waiting rebalance in its scope") {
  add("bob", 5'000);
  add("eve", 10'000);
  signal("C", 1, "0.1");
  change({part("C", "1")});
  set_market("A", false);
  REQUIRE(rebalance().empty());
  deposit(5'000);  // it waits for the rebalance
  REQUIRE(holds() == "30 A, 7000 free");

  FlattenPositions flatten{key(), ada, "test", {}};
  for (const auto& [subscription, holding] : books().holdings) flatten.subscriptions.push_back(subscription);
  std::vector<std::string> cancelled;
  SECTION("the account") { cancelled = {"bob", "eve"}; }
  SECTION("a source of the plan") {
    flatten.scope = {ScopeKind::source, source.symbol()};
    cancelled = {"bob", "eve"};
  }
  SECTION("one investor") {
    flatten.scope = {ScopeKind::investor, bob.symbol()};
    cancelled = {"bob"};
  }
  SECTION("not one subscription") {
    flatten.subscriptions.resize(1);
    flatten.scope = {ScopeKind::subscription, flatten.subscriptions.front().symbol()};
  }
  SECTION("not a retry") { flatten.subscriptions.clear(); }
  run(flatten);
  set_market("A", true);
  pass(125);

  std::vector<std::string> alerted;
  for (const AlertTriggered& alert : rig.all<AlertTriggered>())
    if (alert.rule == Code::REBALANCE_CANCELLED) alerted.push_back(alert.subject);
  CHECK(alerted == cancelled);
  CHECK(treasury().plans.followers.at(bob).differs == !cancelled.empty());
  for (const char* name : {"bob", "eve"})
    CHECK(holds(name) == (std::ranges::count(cancelled, name) > 0 ? "10000 free" : "100 C, 0 free"));
  REQUIRE(rebalance().empty());
  CHECK(holds() == "100 C, 0 free");
  check_settled();
}
