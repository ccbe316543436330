// Decides when a deposit is invested, and when a rebalance proceeds from its sales to its purchases. Both run from a timer event,
// because that event carries the current prices and never interrupts another command of the investor.
#include <algorithm>

#include "actors/treasury/fees/fee_assessment.hpp"
#include "actors/treasury/plans/plans.hpp"

namespace tally {
namespace {

// The longest that one investor's purchases wait for the sales of others. It covers a long weekend.
constexpr std::int64_t rebalance_timeout_ns = 4 * ns_per_day;

bool is_deposit_in_transit(const PlanRegister& plans, const WaitingInvestment& waiting) {
  return plans.unposted.contains({waiting.investor, waiting.key});
}

bool can_invest(const TreasuryState& state, const WaitingInvestment& waiting) {
  const auto includes_investor = [&](const auto& open) {
    return std::ranges::binary_search(open.second.investors, waiting.investor);
  };
  // A recall step cancels the purchases of a reversed deposit. It need not wait for a withdrawal whose sales are complete.
  const auto payout = state.payouts.find(waiting.investor);
  if (payout != state.payouts.end() && !(waiting.step == InvestmentStep::recall && payout->second.due)) return false;
  return !is_deposit_in_transit(state.plans, waiting) && std::ranges::none_of(state.plans.rebalances, includes_investor);
}

std::vector<InvestorId> investors_to_buy_for(const TreasuryState& state, const OpenRebalance& rebalance, Time now) {
  std::vector<InvestorId> investors;
  if (rebalance.open_sales > 0 && now - rebalance.at < rebalance_timeout_ns) return investors;
  const auto is_selling = [&](SubscriptionId subscription) { return state.book_of(subscription).rebalance != 0; };
  std::ranges::copy_if(rebalance.investors, std::back_inserter(investors), [&](InvestorId investor) {
    return !state.payouts.contains(investor) &&
           (rebalance.open_sales == 0 ||
            std::ranges::none_of(state.accounts[state.account_index.at(investor)].subscriptions, is_selling));
  });
  return investors;
}

// Collects overdue fees before the purchases. Both share one journal entry, so the purchases see the reduced cash.
void collect_unpaid_fees(const std::vector<InvestmentRow>& rows, TreasuryDraft& draft) {
  FeeAssessment assessment(
      draft.base(), {.occasion = FeeOccasion::valuation, .effective_at = draft.now(), .collects = true, .may_borrow = true});
  for (const InvestmentRow& row : rows)
    if (unpaid_fees(draft.base(), row.investor) > Money{}) assessment.add(row.investor);
  assessment.emit(draft);
}

}  // namespace

Money unpaid_fees(const TreasuryState& state, InvestorId investor) {
  Money sum;
  if (const auto fees = state.fees.balances.find(investor); fees != state.fees.balances.end())
    for (const FeeLine& line : fees->second.lines) sum += line.balance.due;
  return sum;
}

// Sums each investor's deposits that have not reached the broker or are waiting to be invested.
InvestorAmounts reserved_deposits(const PlanRegister& plans) {
  InvestorAmounts reserved;
  for (const auto& [deposit, amount] : plans.unposted) reserved[deposit.first] += amount;
  for (const WaitingInvestment& waiting : plans.waiting)
    if (!is_deposit_in_transit(plans, waiting)) reserved[waiting.investor] += waiting.amount;
  return reserved;
}

InvestmentDue next_investment(const TreasuryState& state, InvestmentStep step, const InvestmentPlan* plan, Time now) {
  InvestmentDue due{state.plans.steps + 1, {}, {}, step, plan ? *plan : InvestmentPlan{}, {}, {}, state.minimum_unit, 0, now};
  for (const auto& [product, market] : state.markets) {
    const std::string& currency = market.terms.currency;
    if (market.price && (market.open > 0 || !currency.empty()))
      due.marks.push_back({product, *market.price, currency.empty() ? Price{} : rate_of(state, currency)});
  }
  return due;
}

void make_due_investments(TreasuryDraft& draft) {
  const TreasuryState& state = draft.base();
  if (!state.stopped.empty() || draft.moment().since < draft.now()) return;  // follow_up sets the deadline again
  InvestorAmounts reserved = reserved_deposits(state.plans);
  for (const auto& [number, rebalance] : state.plans.rebalances) {
    if (rebalance.open_sales > 0 && draft.now() - rebalance.at < rebalance_timeout_ns)
      draft.set_deadline("rebalance", rebalance.at + rebalance_timeout_ns);
    const std::vector<InvestorId> investors = investors_to_buy_for(state, rebalance, draft.now());
    if (investors.empty()) continue;
    InvestmentDue purchases = next_investment(state, InvestmentStep::purchase, &rebalance.plan, draft.now());
    purchases.key = rebalance.key;
    purchases.by = rebalance.by;
    for (const InvestorId investor : investors)
      purchases.rows.push_back({investor, {}, reserved.contains(investor) ? reserved.at(investor) : Money{}});
    collect_unpaid_fees(purchases.rows, draft);
    return draft(std::move(purchases));
  }
  std::uint64_t number = state.plans.steps;
  for (const WaitingInvestment& waiting : state.plans.waiting) {
    if (!can_invest(state, waiting)) continue;
    InvestmentDue due = next_investment(state, waiting.step, plan_of(state, waiting.investor), draft.now());
    due.number = ++number;
    due.key = waiting.key;
    reserved[waiting.investor] -= waiting.amount;
    due.rows = {{waiting.investor, waiting.amount, reserved[waiting.investor]}};
    draft(std::move(due));
  }
}

// Sets an immediate timer if a deposit or a rebalance is ready to proceed.
void Treasury::follow_up(const State& state, const Moment& moment, Out<Events>& out) {
  const PlanRegister& plans = state.plans;
  if (plans.timer_set || !state.stopped.empty()) return;
  if (std::ranges::any_of(plans.rebalances,
                          [&](const auto& open) { return !investors_to_buy_for(state, open.second, moment.now).empty(); }) ||
      std::ranges::any_of(plans.waiting, [&](const WaitingInvestment& waiting) { return can_invest(state, waiting); }))
    out(DeadlineSet{{kind, moment.self}, investment_deadline, moment.now});
}

}  // namespace tally
