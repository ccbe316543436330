// Operator tasks for fees that no cash covers, and for income that is not invested.
#include "node/operations/income_and_fee_tasks.hpp"

#include "actors/rules/payments/small_balance.hpp"
#include "actors/treasury/plans/fee_collection.hpp"
#include "actors/treasury/treasury.hpp"
#include "node/operations/task_text.hpp"
#include "node/views/plan_rows.hpp"

namespace tally {

bool is_cash_unsettled(const TreasuryState& treasury, InvestorId investor) {
  const auto index = treasury.account_index.find(investor);
  return index == treasury.account_index.end() || treasury.insolvent.contains(index->second) ||
         treasury.payouts.contains(investor) || treasury.leavers.contains(investor) || has_open_rebalance(treasury, investor);
}

InvestorAmounts uncovered_fees(const TreasuryState& treasury) {
  InvestorAmounts uncovered;
  const Money minimum_amount = small_balance_limit(treasury.minimum_unit);
  for (const InvestorAccount& account : treasury.accounts) {
    const InvestorId investor = account.investor;
    if (account.positions.empty() || unpaid_fees(treasury, investor) < minimum_amount || is_cash_unsettled(treasury, investor))
      continue;
    const Money due = fees_beyond_announced_income(treasury, investor, uncollectable_fees(treasury, investor));
    if (due >= minimum_amount) uncovered[investor] = due;
  }
  return uncovered;
}

std::string fee_collection_scope(const InvestorAmounts& uncovered) {
  return uncovered.size() == 1 ? ' ' + std::string(uncovered.begin()->first.text()) : "";
}

void add_unpaid_fee_tasks(const TreasuryState& treasury, TaskList& tasks) {
  using enum ActionKind;
  const InvestorAmounts uncovered = uncovered_fees(treasury);
  for (const auto& [investor, due] : uncovered)
    tasks.add(Code::FEES_UNPAID, investor.text(),
              phrase("{} owes {} in fees, and has no free cash for them.", investor, task_amount(treasury, due)),
              uncovered.size() == 1 ? offer("To sell just enough", COLLECT_FEES, investor)
                                    : offer("To sell just enough", COLLECT_ALL_FEES));
}

void add_idle_income_tasks(ShardReading& reading, Symbol account, TaskList& tasks) {
  using enum ActionKind;
  const TreasuryState& treasury = reading.state<Treasury>(account);
  std::set<InvestorId> investing;
  for (const WaitingInvestment& waiting : treasury.plans.waiting)
    if (waiting.step == InvestmentStep::reinvest) investing.insert(waiting.investor);
  std::map<PlanId, std::pair<Money, std::vector<Phrase>>> idle;
  for (const auto& [investor, follower] : treasury.plans.followers) {
    if (reinvestment_of(treasury.plans, follower.plan).has_value() || investing.contains(investor) ||
        is_cash_unsettled(treasury, investor))
      continue;
    const Money income = large_idle_income(reading, account, investor);
    if (income == Money{}) continue;
    idle[follower.plan].first += income;
    idle[follower.plan].second.emplace_back(investor);
  }
  for (const auto& [plan, owners] : idle)
    tasks.add(Code::INCOME_IDLE, plan.text(),
              phrase("{} of dividends and interest is not invested in the plan {}. It belongs to {}.",
                     task_amount(treasury, owners.first), plan, first_names(owners.second)),
              phrase("{} {} {}", offer("To invest it", REINVEST, plan), offer("To reinvest from now on", REINVEST_ALWAYS, plan),
                     offer("To keep income as cash", REINVEST_NEVER, plan)));
}

}  // namespace tally
