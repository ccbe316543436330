// How the status and the previews show idle income, unpaid fees and a leaver's fraction of a lot.
#include "node/operations/income_and_fee_tasks.hpp"

#include "node/operations/plan_preview.hpp"
#include "node/operations/plan_tasks.hpp"
#include "node/views/intent_cause.hpp"
#include "node/operations/lot_fractions.hpp"
#include "tests/actors/treasury/plans/saving_account.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

struct WatchedSavings : tally::account::SavingAccount {
  std::vector<HealthProblem> rows() {
    ShardReading reading(rig.journal(), rig.shard());
    std::vector<HealthProblem> all = plan_tasks(reading, rig.shard(), {});
    add_incomplete_payouts(treasury(), all);
    return all;
  }
  std::string status() {
    std::string text;
    for (const HealthProblem& row : rows()) text += row.code + ' ' + row.subject + ';';
    return text;
  }
  PlanPreview preview(const Message& command) {
    ShardReading reading(rig.journal(), rig.shard());
    return preview_plan(reading, rig.shard(), command, {}, rig.now);
  }
};

}  // namespace

TEST_CASE("Idle income above one percent is one task for the plan, and each of its actions ends it") {
  WatchedSavings account;
  account.add("cy", 20'000);
  account.dividend("A", "1.6");
  account.dividend("B", "5", 30);
  CHECK(account.status().empty());
  account.dividend("A", "2");
  REQUIRE(account.status() == "INCOME_IDLE main;");
  CHECK(account.rows().front().text.starts_with("648.00 EUR"));
  CHECK_FALSE(account.preview(ReinvestIncome{{}, {}, account.main}).trades.empty());

  const Reinvestment when = GENERATE(Reinvestment::once, Reinvestment::always, Reinvestment::never);
  if (GENERATE(false, true)) account.set_market("A", false);
  account.reinvest(when);
  CHECK(account.status().empty());
  account.set_market("A", true);
  account.pass(900);
  account.dividend("A", "5");
  CHECK(account.status() == (when == Reinvestment::once ? "INCOME_IDLE main;" : ""));
}

TEST_CASE("Income that buys no lot, or that a rebalance or a withdrawal has used, is no task") {
  WatchedSavings account;
  account.add("cy", 500);
  account.dividend("A", "5");
  REQUIRE(account.rows().front().text.ends_with("It belongs to bob."));
  if (GENERATE(false, true))
    account.rebalance();
  else
    account.run(WithdrawFunds{account.key(), account.bob, Money::whole(300), true});
  CHECK(account.status().empty());
}

TEST_CASE("An unpaid fee is a task unless an announced dividend covers it, and its remedy ends the task") {
  WatchedSavings account;
  account.owe_fee();
  REQUIRE(account.status() == "FEES_UNPAID bob;");
  CHECK(account.rows().front().remedy == "To sell just enough, run `tally fee collect bob`.");
  account.dividend("B", "1", 30);
  CHECK(account.status() == "FEES_UNPAID bob;");
  const PlanPreview preview = account.preview(CollectFees{});
  REQUIRE(preview.trades.size() == 1);
  CHECK(preview.trades.front().quantity == Quantity::whole(-1));
  CHECK(preview.fees_paid == Money::whole(120));
  if (GENERATE(false, true))
    account.collect();
  else
    account.dividend("A", "2", 30);
  CHECK(account.status().empty());
}

TEST_CASE("A trace names income and fees as the causes of their trades") {
  WatchedSavings account;
  const auto cause = [&] { return intent_cause(account.rig.last<IntentCreated>(), {}).text(); };
  account.owe_fee();
  account.collect();
  CHECK(cause() == "caused by a collection of fees");
  account.reinvest(Reinvestment::always);
  account.dividend("A", "5");
  CHECK(cause() == "caused by reinvested income");
}

TEST_CASE("A closed investor with a short fraction is not told to sell it") {
  WatchedSavings account;
  const InvestorId cy("cy");
  account.import_club({{"cy", "C", "-0.5", 100}});
  CHECK(lot_fraction_notice(account.treasury(), cy).starts_with("The broker cannot trade -0.5 C of cy"));
  account.run(CloseInvestor{account.key(), account.ada, cy});
  REQUIRE(account.status() == "PAYOUT_INCOMPLETE cy;");
  CHECK(account.rows().front().remedy.starts_with("First close the fraction at the broker."));
}

TEST_CASE("A closed investor's fraction that nobody can take is a problem") {
  WatchedSavings account;
  const InvestorId cy("cy");
  account.import_club({{"cy", "C", "2.5"}});
  CHECK(lot_fraction_notice(account.treasury(), cy).starts_with("The broker cannot sell 0.5 C of cy"));
  CHECK(lot_fraction_notice(account.treasury(), cy, Money::whole(200)).empty());
  CHECK(lot_fraction_notice(account.treasury(), account.bob).empty());
  account.run(CloseInvestor{account.key(), account.ada, cy});
  REQUIRE(account.status() == "PAYOUT_INCOMPLETE cy;");
  CHECK(row_of_code(Code::PAYOUT_INCOMPLETE).problem.alert.recovery == Code::PAYOUT_COMPLETED);
  account.import_club({{"dee", "C", "0.5"}});
  CHECK(account.rows().front().remedy.find("`tally investor close cy`") != std::string::npos);
  account.run(CloseInvestor{account.key(), account.ada, cy});
  CHECK(account.paid() == "50");
  CHECK(account.status().empty());
}

TEST_CASE("An imported fraction that cannot join its plan gets no task to rebalance, and no previewed trade") {
  WatchedSavings account;
  const InvestorId di("di");
  account.import_club({{"di", "A", "0.6", 20}, {"ed", "A", "0.4"}});
  account.submit(FollowPlan{account.key(), account.ada, di, account.main});
  const RebalanceInvestors command{account.key(), account.ada, di};
  CHECK(account.preview(command).trades.empty());
  account.run(command);
  CHECK(account.status().find("PLAN_DIFFERS") == std::string::npos);
}
