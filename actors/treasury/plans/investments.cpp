// Decides when a deposit is invested, and when a rebalance takes its next step. Both run from a timer event,
// because that event carries the current prices and never interrupts another command of the investor.
#include <algorithm>
#include <boost/container/flat_set.hpp>

#include "actors/treasury/fees/fee_assessment.hpp"
#include "actors/treasury/order_conditions.hpp"
#include "actors/treasury/payouts/cash_proof.hpp"
#include "actors/treasury/plans/moved_deposits.hpp"
#include "actors/treasury/plans/plans.hpp"
#include "actors/treasury/protection/shortfall_cover.hpp"
#include "actors/treasury/plans/restore_hold.hpp"

namespace tally {
namespace {

bool is_deposit_in_transit(const PlanRegister& plans, const WaitingInvestment& waiting) {
  return plans.unposted.contains({waiting.investor, waiting.key});
}

// Income that an operator or a pay date has booked counts as paid when the broker's balance shows it.
bool awaits_income(const CashProof& proof, const WaitingInvestment& waiting) {
  const auto added = proof.new_income.find(waiting.investor);
  return waiting.step == InvestmentStep::reinvest && !waiting.gathered &&
         ((added != proof.new_income.end() && added->second > Money{}) || unconfirmed_income(proof, waiting.investor) > Money{});
}

bool can_invest(const TreasuryState& state, const WaitingInvestment& waiting) {
  // A recall step cancels the purchases of a reversed deposit. It need not wait for a withdrawal whose sales are complete.
  const auto payout = state.payouts.find(waiting.investor);
  if (payout != state.payouts.end() && !(waiting.step == InvestmentStep::recall && payout->second.due)) return false;
  return !is_deposit_in_transit(state.plans, waiting) && !has_open_rebalance(state, waiting.investor) &&
         !holder_of_moved_deposit(state, waiting) && !awaits_income(state.proof, waiting);
}

// Each step needs the result of its investor's previous one, so an investor has one step in a round.
std::vector<const WaitingInvestment*> investments_of_round(const TreasuryState& state) {
  std::vector<const WaitingInvestment*> round;
  std::set<InvestorId> investors;
  for (const WaitingInvestment& waiting : state.plans.waiting)
    if (can_invest(state, waiting) && investors.insert(waiting.investor).second) round.push_back(&waiting);
  return round;
}

InvestmentStep next_step_of(const TreasuryState& state, const WaitingInvestment& waiting) {
  if (waiting.step == InvestmentStep::reinvest && !waiting.gathered) return InvestmentStep::income;
  const bool gathers = waiting.step == InvestmentStep::deposit && !waiting.gathered &&
                       state.accounts[state.account_index.at(waiting.investor)].subscriptions.size() > 1;
  return gathers ? InvestmentStep::gather : waiting.step;
}

boost::container::flat_set<ProductId> products_of_plan(const InvestmentPlan& plan) {
  boost::container::flat_set<ProductId> products;
  for (const PlanPart& part : plan.parts)
    for (const ProductId product : part.products) products.insert(products.end(), product);
  return products;
}

}  // namespace

std::optional<bool> reinvestment_of(const PlanRegister& plans, PlanId plan) {
  const auto found = plans.reinvests.find(plan);
  return found == plans.reinvests.end() ? std::nullopt : std::optional(found->second);
}

bool has_open_rebalance(const TreasuryState& state, InvestorId investor) {
  return std::ranges::any_of(state.plans.rebalances,
                             [&](const auto& open) { return std::ranges::binary_search(open.second.investors, investor); });
}

Money unpaid_fees(const TreasuryState& state, InvestorId investor) {
  Money sum;
  if (const auto fees = state.fees.balances.find(investor); fees != state.fees.balances.end())
    for (const FeeLine& line : fees->second.lines) sum += line.balance.due;
  return sum;
}

void collect_unpaid_fees(const std::vector<InvestorId>& investors, bool may_borrow, TreasuryDraft& draft) {
  FeeAssessment assessment(
      draft.base(),
      {.occasion = FeeOccasion::valuation, .effective_at = draft.now(), .collects = true, .may_borrow = may_borrow});
  for (const InvestorId investor : investors)
    if (unpaid_fees(draft.base(), investor) > Money{}) assessment.add(investor);
  assessment.emit(draft);
}

// Sums each investor's deposits that have not reached the broker or are waiting to be invested.
InvestorAmounts reserved_deposits(const PlanRegister& plans) {
  InvestorAmounts reserved;
  for (const auto& [deposit, amount] : plans.unposted) reserved[deposit.first] += amount;
  for (const WaitingInvestment& waiting : plans.waiting)
    if (!is_deposit_in_transit(plans, waiting)) reserved[waiting.investor] += waiting.deposit();
  return reserved;
}

InvestmentDue next_investment(const TreasuryState& state, InvestmentStep step, const InvestmentPlan* plan, Time now) {
  InvestmentDue due{state.plans.steps + 1, {}, {}, step, plan ? *plan : InvestmentPlan{}, {}, {}, state.minimum_unit, 0, now};
  for (const auto& [product, market] : state.markets) {
    const std::string& currency = market.terms.currency;
    if (market.price && (market.open > 0 || !currency.empty()))
      due.marks.push_back({product, *market.price, currency.empty() ? Price{} : rate_of(state, currency)});
  }
  const auto planned = products_of_plan(due.plan);
  std::vector<ProductId> marked, traded;
  std::ranges::transform(due.marks, std::back_inserter(marked), &ProductMark::product);
  std::ranges::set_union(planned, marked, std::back_inserter(traded));
  for (const ProductId product : traded) add_fixed_costs(state, product, due.costs);
  if (step == InvestmentStep::gather || step == InvestmentStep::deposit || is_income_step(step))
    for (FixedCosts& costs : due.costs) costs.purchase_min = smallest_purchase(state, costs.product);
  if (!plan) return due;
  const bool may_sell_outside_plan = step == InvestmentStep::restore || step == InvestmentStep::fee_sale;
  if (!may_sell_outside_plan) traded.assign(planned.begin(), planned.end());
  for (const ProductId product : traded) due.lots.push_back(current_lot_terms(state, product));
  due.sources = open_sources(state, *plan);
  due.allows_credit = state.allows_credit;
  return due;
}

// A written option is left out, because its size follows from its strike and not from its value.
std::vector<SourceDirection> open_sources(const TreasuryState& state, const InvestmentPlan& plan) {
  std::vector<SourceDirection> sources;
  for (const PlanPart& part : plan.parts)
    for (const ProductId product : part.products) {
      const auto found = state.plans.sources.find({part.source, product});
      if (found == state.plans.sources.end() && part.is_held())
        sources.push_back({part.source, product, Direction{1}, Ratio::whole(1), Ratio::whole(1)});
      if (found == state.plans.sources.end() || found->second.direction.value == 0) continue;
      const auto& contract = state.markets.at(product).terms.contract;
      if (found->second.direction.value > 0 || (state.allows_short && (!contract || contract->kind == ContractKind::future)))
        sources.push_back(found->second);
    }
  std::ranges::sort(sources, {}, [](const SourceDirection& open) { return std::pair(open.source, open.product); });
  return sources;
}

void make_due_investments(TreasuryDraft& draft) {
  const TreasuryState& state = draft.base();
  if (!state.stopped.empty() || draft.moment().since < draft.now()) return;  // follow_up sets the deadline again
  if (state.restore.active) return enrol_followers(draft);
  for (const auto& [number, rebalance] : state.plans.rebalances)
    if (continue_rebalance(rebalance, draft)) return;

  InvestorAmounts reserved = reserved_deposits(state.plans);
  const std::vector<const WaitingInvestment*> round = investments_of_round(state);
  std::vector<InvestorId> depositors;
  for (const WaitingInvestment* waiting : round)
    if ((waiting->step == InvestmentStep::deposit || waiting->step == InvestmentStep::reinvest) && !waiting->gathered)
      depositors.push_back(waiting->investor);
  std::ranges::sort(depositors);
  collect_unpaid_fees(depositors, false, draft);

  std::uint64_t number = state.plans.steps;
  for (const WaitingInvestment* waiting : round) {
    InvestmentDue due = next_investment(state, next_step_of(state, *waiting), plan_of(state, waiting->investor), draft.now());
    due.number = ++number;
    due.key = waiting->key;
    reserved[waiting->investor] -= waiting->deposit();
    due.rows = {{waiting->investor, waiting->amount, reserved[waiting->investor]}};
    draft(std::move(due));
  }
}

// Sets an immediate timer if a deposit or a rebalance is ready to proceed.
void Treasury::follow_up(const State& state, const Moment& moment, Out<Events>& out) {
  if (uncovered_loans(state) != state.instructions.uncovered) return out(permissions_for_all(state));
  const PlanRegister& plans = state.plans;
  if (state.restore.active)
    if (auto checked = check_lost_entries(state)) return out(*std::move(checked));
  if (plans.timer_set || !state.stopped.empty() || (state.restore.active && !is_enrolment_due(state))) return;
  if (state.restore.active ||
      std::ranges::any_of(plans.rebalances,
                          [&](const auto& open) { return !investors_ready_in(state, open.second, moment.now).empty(); }) ||
      std::ranges::any_of(plans.waiting, [&](const WaitingInvestment& waiting) { return can_invest(state, waiting); }))
    out(DeadlineSet{{kind, moment.self}, investment_deadline, moment.now});
}

}  // namespace tally
