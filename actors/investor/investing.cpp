// The steps of a plan for one investor. Each applies the allocation rule, and turns its result into allotments and requests.
//
//   deposit     gather --> deposit
//   income      income --> reinvest, which work like those two
//   fees        fee_sale (fee_sale.cpp)
//   rebalance   pause --> move (lot_moves.cpp) --> sale --> purchase
//   payout      the withdrawal (plan_payout.hpp) --> restore --> refill
//   lost days   enrol --> settle (lost_capital.cpp)
#include <algorithm>

#include "actors/investor/checks.hpp"
#include "actors/investor/plan_step.hpp"
#include "actors/rules/lot_terms.hpp"

namespace tally {

void PlanStep::run() {
  if (state_.insolvent && due_.step != InvestmentStep::sale && due_.step != InvestmentStep::recall) return;
  if (due_.digest != 0 && due_.step != InvestmentStep::fee_sale) readmit_held_parts();
  switch (due_.step) {
    case InvestmentStep::gather:
    case InvestmentStep::income:
      gather_remainders();
      break;
    case InvestmentStep::deposit:
    case InvestmentStep::reinvest:
      invest_deposit();
      break;
    case InvestmentStep::fee_sale:
      sell_for_fees();
      break;
    case InvestmentStep::sale:
      sell_for_rebalance();
      break;
    case InvestmentStep::purchase:
      buy_for_rebalance();
      break;
    case InvestmentStep::recall:
      recall_idle_cash();
      break;
    case InvestmentStep::restore:
      sell_after_payout();
      break;
    case InvestmentStep::refill:
      refill_after_payout();
      break;
    case InvestmentStep::pause:
      pause_before_moves();
      break;
    case InvestmentStep::move:
      move_lots();
      break;
    case InvestmentStep::enrol:
      enrol();
      break;
    case InvestmentStep::settle:
      settle_lost_trades();
      break;
    case InvestmentStep::cancel:
      break;
  }
  request_.costs = fixed_costs_for(due_.costs, request_.rows);
  if (!request_.rows.empty()) out_(std::move(request_));
}

PlanAllocation PlanStep::allocation_for(Flow flow, Money cash) const {
  const bool waits = due_.plan.waits_for_signal && flow <= Flow::deposit;
  std::vector<SourceDirection> held;  // they get no signal to wait for
  for (const SourceDirection& open : due_.sources)
    if (waits && open.source == holding_source()) held.push_back(open);
  AllocationInputs inputs{flow, cash, due_.minimum_unit, due_.lots, waits ? held : due_.sources, due_.allows_credit};
  inputs.costs = due_.costs;
  inputs.reinvests = is_income_step(due_.step);
  return {state_, portfolio_, inputs};
}

// ---- a deposit, or income

void PlanStep::gather_remainders() {
  const bool reinvests = is_income_step(due_.step);
  Money outside;
  for (const Member& other : portfolio_.others)
    if (const Money income = reinvests ? round_down_cash(income_outside_plan(other)) : Money{}; income > Money{}) {
      request_reduction(other, ResizeKind::spare, other.equity - income);
      outside += income;
    }
  const Money cash = spare_cash() + outside;
  const Money amount = round_down_cash(std::min(row_.amount + state_.progress->gathered + outside, cash));
  if (amount == Money{} && !reinvests) return;
  PlanAllocation allocation = allocation_for(Flow::gather, cash - amount);
  allocate_by_weight(allocation.parts, {Flow::gather, due_.minimum_unit, amount});
  for (std::size_t i = 0; i < allocation.parts.size(); ++i) {
    const Member* member = allocation.places[i].member;
    if (allocation.change(i) >= Money{} || member->holding->group) continue;
    const Money unpaid = equity(member->holding->stake, mark_of(state_, member->product)) - member->equity;
    request_reduction(*member, ResizeKind::spare, allocation.parts[i].capital + unpaid);
  }
}

void PlanStep::invest_deposit() {
  const Money gathered = state_.progress && state_.progress->deposit == due_.key ? state_.progress->gathered : Money{};
  const Money amount = round_down_cash(std::min(row_.amount + gathered, spare_cash()));
  if (amount == Money{} && !is_income_step(due_.step)) return;
  PlanAllocation allocation = allocation_for(Flow::deposit, spare_cash() - amount);
  allocate_by_weight(allocation.parts, {Flow::deposit, due_.minimum_unit, amount});
  fund_parts(allocation);
}

// ---- a rebalance

PlanAllocation PlanStep::rebalanced(Money cash) const {
  PlanAllocation allocation = allocation_for(Flow::rebalance, cash);
  allocate_by_weight(
      allocation.parts,
      {Flow::rebalance, due_.minimum_unit, {}, tolerated_overdraft(state_, row_.amount), state_.progress->settled_distance});
  return allocation;
}

// The subscription sizes its sale from the capital, unless the request states the position that stays.
void PlanStep::request_sale(const PlanAllocation& allocation, std::size_t index, Money capital, bool states_size) {
  const Member& member = *allocation.places[index].member;
  const AllocationPart& share = allocation.parts[index];
  request_reduction(member, ResizeKind::shrink, capital);
  if (!states_size) return;
  const Quantity sale = Quantity::from_units(allocation.places[index].lot.units() * (share.held - share.lots));
  request_.kept.push_back({member.subscription, abs(member.holding->stake.position) - sale});
}

void PlanStep::sell_for_rebalance() {
  const Money spare = spare_cash(), owed = positive_part(row_.amount - spare);
  Money movable = planned_equity() + spare - weighted_share(owed, sale_cost_allowance);
  for (const Part& part : portfolio_.parts) movable -= part.is_active ? Money{} : positive_part(part.equity);
  // If possible, the plan's parts also raise the cash for fees owed by inactive subscriptions and those outside the plan.
  Money outside_fees;
  for (const auto& [subscription, holding] : state_.holdings)
    if (!holding.plan || !holding.terms.active) outside_fees = std::min(outside_fees + holding.stake.payable, owed);
  const bool plan_covers_debts = std::ranges::any_of(portfolio_.parts, &Part::is_active) && movable >= outside_fees;

  PlanAllocation allocation = rebalanced(spare - (plan_covers_debts ? outside_fees : Money{}));
  Money paid_equity = tolerated_overdraft(state_, row_.amount);
  for (const AllocationPart& share : allocation.parts) paid_equity += share.equity - share.locked;
  if (paid_equity < Money{})  // the rule would keep the lots that announced income covers
    for (AllocationPart& share : allocation.parts) share.lots = share.held < share.lots_min ? share.held : 0;
  request_.keeps_lots = !allocation.trades();
  request_.settled_distance = settled_distance_of(allocation.parts);

  std::vector<const Member*> unweighted;
  for (Part& part : portfolio_.parts)
    for (Member& member : part.members) {
      if (member.is_dropped()) {
        deactivate_and_close(member);
      } else if (!member.is_active()) {
        unweighted.push_back(&member);
      } else if (member.holding && member.holding->source != delivery_source()) {
        if (member.is_listed && !member.is_retired()) apply_terms(part, member);  // a retired one rejoins with the purchases
        // A member without a slot needs no capital. It may have kept foreign cash.
        if (part.group && member.holding->slot == SlotStatus::free) request_reduction(member, ResizeKind::shrink, {});
      }
    }
  // The remainders are released if the purchases may need them.
  const bool buys = std::ranges::any_of(allocation.parts, [](const AllocationPart& share) { return share.lots > share.held; });
  for (std::size_t i = 0; i < allocation.parts.size(); ++i) {
    const Member* member = allocation.places[i].member;
    if (!member || !member->holding || !member->is_active()) continue;
    const AllocationPart& share = allocation.parts[i];
    const bool gives_remainder = buys && share.is_counted() && !member->holding->loss_limit;
    const Money capital =
        gives_remainder ? std::min(share.capital, share.capital_of(share.lots)) : share.capital - share.trade_cost();
    const bool follows_from_capital =
        capital >= share.capital_of(share.lots) && (share.lots == share.held || capital < share.capital_of(share.lots + 1));
    request_sale(allocation, i, positive_part(capital), share.held > 0 && share.lots <= share.held && !follows_from_capital);
  }
  for (const Member& other : portfolio_.others) {
    if (other.is_dropped())
      deactivate_and_close(other);
    else
      unweighted.push_back(&other);
  }
  if (owed > Money{} && !plan_covers_debts) sell_to_repay_debt(unweighted, positive_part(-movable));
}

void PlanStep::buy_for_rebalance() {
  Money cash = spare_cash();
  for (const GroupId group : portfolio_.dropped_groups)
    if (const Money pool = state_.groups.at(group).pool; pool > Money{}) {
      change_pool(group, nullptr, -pool);
      cash += pool;
    }
  const Flow flow = state_.progress && state_.progress->keeps_lots ? Flow::level : Flow::purchase;
  PlanAllocation allocation = allocation_for(flow, cash);
  allocate_by_weight(allocation.parts, {flow, due_.minimum_unit});
  fund_parts(allocation);
  for (const Member& other : portfolio_.others)
    if (due_.plan.name.empty() && other.has_position() && other.holding->terms.active) request_increase(other);
}

// ---- after a payout

void PlanStep::sell_after_payout() {
  PlanAllocation allocation = allocation_for(Flow::restore, spare_cash());
  allocate_by_weight(allocation.parts, {Flow::restore, due_.minimum_unit, row_.amount});
  for (std::size_t i = 0; i < allocation.parts.size(); ++i)
    if (const AllocationPart& share = allocation.parts[i]; share.lots < share.held)
      request_sale(allocation, i, positive_part(share.capital - share.trade_cost()), true);
    else if (row_.amount == Money{} && share.held > 0)  // the payout was undone, so this replaces a waiting sale
      request_reduction(*allocation.places[i].member, ResizeKind::release, allocation.places[i].member->equity);
}

void PlanStep::refill_after_payout() {
  if (state_.progress->keeps_lots) return;
  PlanAllocation allocation = allocation_for(Flow::level, spare_cash());
  allocation.parts.back().locked += positive_part(spare_cash() - state_.progress->gathered);  // only the proceeds move
  allocate_by_weight(allocation.parts, {Flow::level, due_.minimum_unit});
  fund_parts(allocation);
}

// ---- allotting

// A payout buys nothing. But if a source has entered while the payout had taken its capital, that entry is completed.
bool PlanStep::may_buy(const Part& part, const Member& member) const {
  const auto is_own = [&](const SourceDirection& open) {
    return open.source == part.planned->source && open.product == member.product;
  };
  if (due_.step == InvestmentStep::refill)
    return std::ranges::any_of(due_.sources, is_own) && std::ranges::none_of(state_.progress->sources, is_own);
  return due_.step == InvestmentStep::purchase || !due_.plan.waits_for_signal || part.planned->is_held();
}

void PlanStep::fund_parts(const PlanAllocation& allocation) {
  for (const bool reducing : {true, false}) {  // reductions first, so that the pools never exceed the unallotted cash
    std::size_t next = 0;
    for (Part& part : portfolio_.parts) {
      const std::size_t first = next;
      Money change;
      bool buys = false;
      for (; allocation.places[next].part == &part; ++next) {
        change += allocation.change(next);
        buys = buys || allocation.parts[next].lots > allocation.parts[next].held;
      }
      const bool is_due = change != Money{} || buys || (due_.step == InvestmentStep::purchase && part.equity > Money{});
      if (part.is_active && is_due && reducing == (change < Money{})) fund_part(part, allocation, first, change);
    }
  }
}

void PlanStep::fund_part(Part& part, const PlanAllocation& allocation, std::size_t first, Money change) {
  const bool rebalances = due_.step == InvestmentStep::purchase;
  const bool refills = due_.step == InvestmentStep::refill;
  if (refills && std::ranges::any_of(part.members, [](const Member& member) {
        return !member.holding || (member.is_listed && member.is_retired());
      })) {  // only a deposit or a rebalance starts a subscription
    if (part.group) change_pool(*part.group, nullptr, change);
    return;
  }
  create_members(part, change);
  // The free cash has covered a flat part's debt so far. A rebalance repays it, so that the part has its whole weight.
  const Investor::Holding* single = part.group ? nullptr : part.members.front().holding;
  const Money debt =
      rebalances && single && change > Money{} ? round_down_cash(investor_checks::debt_of(state_, *single)) : Money{};
  if (!part.group) allot(part.members.front(), change + debt);
  for (std::size_t i = first; allocation.places[i].part == &part; ++i) {
    const AllocationPart& share = allocation.parts[i];
    if (const Member* member = allocation.places[i].member) {
      const Money added = share.capital - positive_part(member->equity);
      // A flat subscription always tries, because it may have to join again, and its price may have fallen.
      if (share.held > 0 && !refills ? share.lots == share.held : added == Money{} && !rebalances) continue;
      if (!may_buy(part, *member)) continue;
      if (part.group) allot(*member, added);
      request_increase(*member);
    } else if (share.weight > Ratio{}) {  // the free slots, whose capital stays in the pool until a member enters
      for (const Member& other : part.members)
        if (!other.holds_slot() && other.is_listed && other.is_active() && may_buy(part, other)) request_increase(other);
    }
  }
}

void Investor::decide(const State&, const PlanFollowed& followed, const Moment& moment, Out<Events>& out) {
  if (followed.deposit > Money{})
    out(InvestorLedgerUpdated{followed.key, followed.investor, {}, LedgerReason::deposit, followed.deposit, moment.now});
}

// A sale step is skipped if it was delayed by a stopped entity, because its marks are stale.
void Investor::decide(const State& state, const InvestmentDue& due, Row row, const Moment& moment, Out<Events>& out) {
  const bool only_books = due.step == InvestmentStep::enrol || due.step == InvestmentStep::settle;
  const bool withdraws = state.withdrawal && !only_books && !(due.step == InvestmentStep::recall && state.withdrawal->clearing);
  if (withdraws || state.closing || ((is_sale_step(due.step) || due.step == InvestmentStep::move) && moment.since < moment.now))
    return;
  PlanStep(state, due, due.rows.at(row.index), moment, out).run();
}

}  // namespace tally
