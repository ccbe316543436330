// Tests of how the status shows an investment plan's delayed or refused purchases and sales.
#include "node/operations/plan_tasks.hpp"

#include "node/operations/position_gaps.hpp"
#include "tests/actors/treasury/plans/restored_account.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

struct WatchedPlan : tally::account::PlanAccount {
  WatchedPlan() { add("bob", 10'000); }

  // The rows after the market has been open for this long.
  std::string status(std::int64_t minutes) {
    ShardReading reading(rig.journal(), rig.shard());
    const auto open_ns = [&](const auto&...) { return minutes * 60 * ns_per_s; };
    std::vector<HealthProblem> rows = plan_tasks(reading, rig.shard(), {});
    add_delayed_resizes(open_resizes(reading), open_ns, rows);
    for (const auto& problem : gap_problems(position_gaps(reading, rig.shard(), position_mismatches(reading), {}), open_ns))
      rows.push_back(problem);
    std::set<std::string> codes;
    for (const HealthProblem& row : rows) codes.insert(row.severity + ' ' + row.code);
    std::string text;
    for (const std::string& code : codes) text += (text.empty() ? "" : ", ") + code;
    return text;
  }

  void start_sale() {
    change({part("A", "0.3"), part("B", "0.4")});
    run(RebalanceInvestors{key(), ada, bob});
  }
};

}  // namespace

TEST_CASE("A waiting purchase is reported as a delayed investment, not as a missed or delayed entry") {
  WatchedPlan account;
  account.set_market("A", false);
  account.deposit(90'000);
  account.add("cy", 5'000);
  CHECK(account.status(19).empty());
  CHECK(account.status(20) == "warning INVESTMENT_DELAYED");
  account.set_market("A", true);
  account.pass(900);
  CHECK(account.status(20).empty());
}

TEST_CASE("A purchase that waits for a halt is only noted") {
  WatchedPlan account;
  account.submit(HaltTrading{account.key(), account.ada, "test", {}});
  account.deposit(90'000);
  CHECK(account.status(600) == "info INVESTMENT_DELAYED");
  account.resume();
  CHECK(account.status(600).empty());
}

TEST_CASE("An amount below the broker's minimum is not a missed entry") {
  WatchedPlan account;
  account.set_market("A", true, 1'000);
  account.deposit(500);
  CHECK(account.status(600).empty());
  account.add("cy", 500);
  CHECK(account.status(600).empty());
}

TEST_CASE("A rejected purchase is a missed entry, however small it is") {
  WatchedPlan account;
  account.rejected = {"A"};
  account.deposit(500);
  CHECK(account.status(0) == "warning ENTRY_MISSED, warning RESIZE_REFUSED");
}

TEST_CASE("A rebalance's open sale is not an overdue exit, until its source exits") {
  WatchedPlan account;
  account.unfilled = {"A"};
  account.start_sale();
  CHECK(account.status(19).empty());
  CHECK(account.status(20) == "warning INVESTMENT_DELAYED");
  account.signal("A", 0);
  CHECK(account.status(5) == "critical EXIT_OVERDUE");
}

TEST_CASE("A refused sale is a task until it is repeated or accepted") {
  WatchedPlan account;
  account.rejected = {"A"};
  account.start_sale();
  account.pass(10);
  CHECK(account.status(0) == "warning RESIZE_REFUSED");
  account.pass(600);
  CHECK(account.status(600) == "warning RESIZE_REFUSED");
  account.rejected.clear();
  if (GENERATE(false, true))
    account.rebalance();
  else
    account.run(EnterLate{account.key(), account.ada, SubscriptionId("bob-source-A"), 0, true});
  CHECK(account.status(600).empty());
}

TEST_CASE("The time of an exit does not count from an earlier sale that was refused") {
  IntentCreated sale;
  sale.reason = IntentReason::rebalance;
  sale.close = Quantity::whole(-5);
  sale.target = Quantity::whole(GENERATE(0, 5));
  TradeAttempts attempts;
  for (const Message& event : std::vector<Message>{sale, IntentReleased{}, ResizeEnded{}}) attempts.fold(event, Time{1});
  sale.reason = IntentReason::withdrawal;
  attempts.fold(sale, Time{2});
  CHECK(attempts.of({}).exit_since.ns == 2);
}

TEST_CASE("A deposit that waits for an open withdrawal is noted") {
  WatchedPlan account;
  account.set_market("A", false);
  account.run(WithdrawFunds{account.key(), account.bob, Money::whole(5'000), true});
  account.deposit(700);
  CHECK(account.status(0) == "info INVESTMENT_DELAYED");
}

TEST_CASE("A changed plan asks for its rebalance only after an open withdrawal") {
  WatchedPlan account;
  account.set_market("A", false);
  account.run(WithdrawFunds{account.key(), account.bob, Money::whole(5'000), true});
  account.change({account.part("A", "0.3"), account.part("B", "0.4")});
  CHECK(account.status(0).empty());
  account.set_market("A", true);
  account.pass(125);
  CHECK(account.status(0) == "info PLAN_DIFFERS");
}

TEST_CASE("A move that waits for its market is noted, and a position that a bust leaves behind it is a warning") {
  WatchedPlan account;
  const FillSplit fill = account.rig.all<FillSplit>().front();
  REQUIRE(fill.batch.product == ProductId("A"));
  account.set_market("A", false);
  account.submit(SetInstructions{account.key(), account.ada, {{account.source, Ratio::whole(1)}}});
  account.change({{{}, {ProductId("A")}, Ratio::parse("0.6"), {Ratio::whole(1), Ratio::whole(1), {}, {}, false}}});
  account.rebalance();
  CHECK(account.status(0) == "info INVESTMENT_DELAYED");
  account.submit(SetInstructions{account.key(), account.ada, {{account.source, {}}}});
  account.set_market("A", true);
  account.pass(125);
  CHECK(account.status(20).empty());
  account.submit(CorrectFill{account.key(), account.ada, "bust", fill.order, fill.execution, {}, fill});
  CHECK(account.status(0).find("warning PLAN_DIFFERS") != std::string::npos);
}

TEST_CASE("A deposit that is moved to another investor waits until its first owner has sold") {
  const bool is_all = GENERATE(false, true);  // the first owner is then left with negative equity
  WatchedPlan account;
  account.add("cy", 10'000);
  is_all ? account.add("dee", 5'000) : account.deposit(5'000);
  if (is_all) account.move("A", "90");
  REQUIRE(account.run(AmendBooks{account.key(), account.ada, BookingKind::deposit, InvestorId("cy"), {}, "", 4, "typo"}) == "");
  account.pass(60);
  if (GENERATE(false, true))  // a second correction
    REQUIRE(account.run(AmendBooks{account.key(),
                                   account.ada,
                                   BookingKind::deposit,
                                   {},
                                   {},
                                   local_date_text(account.treasury(), account.rig.now),
                                   5,
                                   "date"}) == "");
  CHECK(account.holds("cy") == "60 A, 40 B, 5000 free");
  CHECK(account.status(0) == "warning INVESTMENT_DELAYED");
  REQUIRE(account.run(RebalanceInvestors{account.key(), account.ada, InvestorId(is_all ? "dee" : "bob")}) == "");
  account.pass(60);
  CHECK(account.holds("cy") == (is_all ? "96 A, 57 B, 0 free" : "90 A, 60 B, 0 free"));
  CHECK(account.status(0) == "");
}

TEST_CASE("The first owner's own deposit releases a moved one only when it is posted") {
  tally::account::RestoredAccount account;
  account.pay_in("cy", 10'000);
  account.pay_in("bob", 5'000);
  REQUIRE(account.run(AmendBooks{account.key(), account.ada, BookingKind::deposit, InvestorId("cy"), {}, "", 4, "typo"}) == "");
  account.deposit(5'000);
  account.reconcile();
  CHECK(account.holds("cy") == "60 A, 40 B, 5000 free");
  *account.balance += Money::whole(5'000);
  account.reconcile();
  CHECK(account.holds("cy") == "90 A, 60 B, 0 free");
  CHECK(account.holds() == "90 A, 60 B, 0 free");
}

TEST_CASE("The deposit of a leaver who has returned is a task until they follow a plan again") {
  WatchedPlan account;
  const auto remedies = [&] {
    IdleDeposits idle;
    for (const EntryPtr& entry : account.rig.journal().read(account.rig.shard(), 1, 100'000))
      for (const Event& event : entry->events) idle.fold(event.body);
    ShardReading reading(account.rig.journal(), account.rig.shard());
    std::string text;
    for (const HealthProblem& task : plan_tasks(reading, account.rig.shard(), idle)) text += task.remedy;
    return text;
  };
  REQUIRE(account.run(CloseInvestor{account.key(), account.ada, account.bob}) == "");
  account.pass(60);
  CHECK(remedies().empty());
  account.deposit(5'000);
  CHECK(remedies().find("`tally investor plan bob main` and then `tally investor rebalance bob`") != std::string::npos);
  REQUIRE(account.run(FollowPlan{account.key(), account.ada, account.bob, account.main}) == "");
  account.rebalance();
  CHECK(account.holds() == "30 A, 20 B, 0 free");
  CHECK(remedies().empty());
}

TEST_CASE("A fee in kind is not given as the cause of a partial entry") {
  WatchedPlan account;
  Subscription::State state = account.of("bob-source-A");
  state.entry_size = Quantity::whole(100);
  state.heard->funded_size = state.position;
  state.missed = Subscription::MissedEntry{Code::KEPT_AS_FEE, "", state.intents};
  ShardReading reading(account.rig.journal(), account.rig.shard());
  CHECK(position_reason(SubscriptionId("bob-source-A"), state, SourceDirections(reading)).text.ends_with("insufficient funds"));
}

TEST_CASE("A part in which a rebalance has left only dust has missed no entry") {
  WatchedPlan account;
  Subscription::State state = account.of("bob-source-A");
  state.intent->reason = IntentReason::rebalance;
  state.position = Quantity::parse("0.4");
  state.cash = Money::whole(GENERATE(0, 500));
  PositionMismatch row{{}, account.bob, state.source, state.product, Direction{1}, state.position};
  row.status = MismatchStatus::missed;
  row.rule = Code::POSITION_CHANGED;
  state.dust = state.position;
  CHECK(position_gap(state, row, {}, false).has_value() == (state.cash > Money{}));
}
