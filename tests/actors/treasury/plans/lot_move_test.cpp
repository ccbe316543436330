// Held parts, and the lots that a rebalance moves between an investor's subscriptions.
#include "tests/actors/treasury/plans/plan_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

struct MovingAccount : PlanAccount {
  static PlanPart holding(const char* product, const char* weight) {
    return {{}, {ProductId(product)}, Ratio::parse(weight), {Ratio::whole(1), Ratio::whole(1), {}, {}, false}};
  }
  // Bob holds 100 A at a cost of 100 through the strategy, and the price is 110.
  void start_with_a_gain() {
    REQUIRE(change({part("A", "1")}).empty());
    REQUIRE(add("bob", 10'000).empty());
    move("A", "110");
  }
  const Subscription::State& traded() { return of("bob-" + std::string(source.text()) + "-A"); }
};

TEST_CASE_METHOD(MovingAccount, "A part without a source holds its product, even if the plan waits for signals") {
  REQUIRE(change({holding("C", "0.6"), holding("D", "0.4")}, true).empty());
  REQUIRE(add("bob", 10'000).empty());
  REQUIRE(deposit(5'000).empty());
  CHECK(holds() == "90 C, 60 D, 0 free");
  CHECK(submit(SendSignal{key(), holding_source(), ProductId("C"), {}, {}}) == "SOURCE_BUILT_IN");

  run(FlattenPositions{key(), ada, "test", {ScopeKind::subscription, Symbol("bob-hold-C")}, {SubscriptionId("bob-hold-C")}});
  REQUIRE(deposit(5'000).empty());
  CHECK(holds() == "80 D, 0 free");
  REQUIRE(rebalance().empty());
  CHECK(holds() == "120 C, 80 D, 0 free");
  check_settled();
}

TEST_CASE_METHOD(MovingAccount, "A ceiling on risk leaves a held part at its full weight") {
  REQUIRE(change({holding("C", "1")}).empty());
  REQUIRE(add("bob", 10'000).empty());
  REQUIRE(submit(SetInvestorCeiling{key(), ada, bob, {}, Ratio::parse("0.02")}).empty());
  REQUIRE(change({holding("C", "0.5"), holding("D", "0.5")}).empty());
  REQUIRE(rebalance().empty());
  CHECK(holds() == "50 C, 50 D, 0 free");
}

TEST_CASE_METHOD(MovingAccount, "A held part has one product, and neither leverage nor a stop") {
  std::vector<PlanPart> invalid(3, holding("A", "1"));
  invalid[0].terms.leverage_max = Ratio::whole(2);
  invalid[1].terms.stop_required = true;
  invalid[2].slots = 1;
  for (const PlanPart& one : invalid) CHECK(change({one}) == "PLAN_INVALID");
  CHECK(change({holding("A", "0.5"), holding("A", "0.5")}) == "PLAN_INVALID");
}

TEST_CASE_METHOD(MovingAccount, "A user's source keeps the name of the built-in one") {
  REQUIRE(submit(SendSignal{key(), holding_source(), ProductId("C"), {}, {}}).empty());
  PlanPart own = holding("C", "1");
  CHECK(change({own}) == "PLAN_INVALID");
  own.source = holding_source();
  REQUIRE(change({own}).empty());
  REQUIRE(add("bob", 10'000).empty());
  CHECK(holds() == "0 free");
  REQUIRE(run(SendSignal{key(), holding_source(), ProductId("C"), Direction{1}, {}}).empty());
  CHECK(holds() == "100 C, 0 free");
}

TEST_CASE_METHOD(MovingAccount, "A change of source moves the lots with their dates and costs, and sends no order") {
  start_with_a_gain();
  const Lots lots = traded().lots;
  const std::size_t before = orders();
  REQUIRE(change({holding("A", "1")}).empty());
  REQUIRE(rebalance().empty());
  CHECK(of("bob-hold-A").lots == lots);
  CHECK(of("bob-hold-A").cash == Money{});
  CHECK(traded().realized == Money{});
  CHECK(traded().income == Money::whole(1'000));
  CHECK_FALSE(traded().terms.active);

  REQUIRE(change({part("A", "1")}).empty());
  REQUIRE(rebalance().empty());
  CHECK(traded().lots == lots);
  CHECK(traded().stop_loss_ratio == Ratio::parse("0.1"));
  CHECK(orders() == before);
  signal("A", 0, "0.1");
  wait_seconds(2);
  CHECK(holds() == "0 free");
  check_settled();
}

TEST_CASE_METHOD(MovingAccount, "A change of weights moves lots between two parts, and trades only the rest") {
  start_with_a_gain();
  const std::size_t before = orders();
  REQUIRE(change({part("A", "0.5"), holding("A", "0.3")}).empty());
  REQUIRE(rebalance().empty());
  CHECK(traded().position == Quantity::whole(50));
  CHECK(of("bob-hold-A").position == Quantity::whole(30));
  CHECK(rig.last<OrderCommanded>().quantity == Quantity::whole(20));
  REQUIRE(rebalance().empty());
  CHECK(orders() == before + 1);
  CHECK(rig.all<LotsMoved>().size() == 1);
  check_settled();
}

TEST_CASE_METHOD(MovingAccount, "Lots that the next rebalance will move count towards their new part") {
  REQUIRE(change({part("A", "0.5")}).empty());
  REQUIRE(add("bob", 10'000).empty());
  SECTION("for a deposit") {
    REQUIRE(change({holding("A", "0.25"), holding("B", "0.5")}).empty());
    REQUIRE(deposit(5'000).empty());
    CHECK(holds() == "50 B, 50 A, 5000 free");
  }
  SECTION("for a withdrawal") {
    REQUIRE(change({holding("A", "0.5")}).empty());
    REQUIRE(run(WithdrawFunds{key(), bob, Money::whole(4'000), true}).empty());
    CHECK(holds() == "30 A, 3000 free");
  }
  check_settled();
}

TEST_CASE_METHOD(MovingAccount, "Lots move into a group's slot, and out of it") {
  REQUIRE(change({holding("B", "0.5")}).empty());
  REQUIRE(add("bob", 10'000).empty());
  const std::size_t before = orders();
  for (const auto& [next, expected] : {std::pair(rotation("1"), "50 B, 0 free"), {holding("B", "0.5"), "50 B, 5000 free"}}) {
    REQUIRE(change({next}).empty());
    REQUIRE(rebalance().empty());
    CHECK(holds() == expected);
  }
  CHECK(orders() == before);
  check_settled();
}

TEST_CASE_METHOD(MovingAccount, "No lot moves to a source that is flat or has the other direction") {
  REQUIRE(change({holding("C", "0.5"), holding("D", "0.5")}).empty());
  REQUIRE(add("bob", 10'000).empty());
  signal("D", -1, "0.1");
  REQUIRE(change({part("C", "0.5"), part("D", "0.5")}).empty());
  REQUIRE(rebalance().empty());
  CHECK(holds() == "-50 D, 0 free");
  CHECK(rig.all<LotsMoved>().empty());
}

TEST_CASE_METHOD(MovingAccount, "A move waits while the giver's stop could not be replaced") {
  start_with_a_gain();
  set_market("A", false);
  REQUIRE(submit(SetInstructions{key(), ada, {{source, Ratio::whole(1)}}}).empty());
  REQUIRE(change({holding("A", "1")}).empty());
  REQUIRE(rebalance().empty());
  CHECK(rig.all<LotsMoved>().empty());
  SECTION("and is made when the market opens") {
    set_market("A", true);
    pass(125);
    CHECK(of("bob-hold-A").position == Quantity::whole(100));
  }
  SECTION("and is cancelled if a split may have happened meanwhile") {
    price("A", "220");
    set_market("A", true);
    pass(125);
    CHECK(rig.last<AlertTriggered>().rule == Code::REBALANCE_CANCELLED);
    CHECK(traded().position == Quantity::whole(100));
  }
  CHECK(treasury().plans.rebalances.empty());
}

}  // namespace
