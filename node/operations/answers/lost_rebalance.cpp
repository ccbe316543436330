#include "node/operations/answers/lost_rebalance.hpp"

#include <algorithm>

#include "actors/investor/groups.hpp"
#include "actors/investor/plan_allocation.hpp"
#include "actors/treasury/periods/calendar.hpp"
#include "actors/treasury/plans/plans.hpp"
#include "node/operations/answers/lost_sources.hpp"

namespace tally::restoring {
namespace {

// The facts about a decision that no record has.
struct Assumptions {
  bool with_nearby_orders = false;  // they belong to the same decision
  bool before_payments = false;     // of that day
  bool only_deposits = false;       // it invested the newest deposits, and was no rebalance
  bool keeps_capital = false;       // no lost step had moved capital before it
};

// Takes the idle capital out of the plan's parts, because its division is lost. The rule divides it again.
void pool_capital(Investor::State& state, const InvestmentPlan& plan) {
  const auto release = [&](const PlanPortfolio::Member& member) {
    if (!member.holding) return;
    Investor::Holding& holding = state.holdings.at(member.subscription);
    const Money idle = member.equity - required_equity(holding.stake, holding.stake.position, mark_of(state, member.product),
                                                       holding.terms.leverage_max);
    holding.stake.cash -= idle;
    state.unallotted += idle;
    if (holding.group) holding.slot = member.has_position() ? SlotStatus::held : SlotStatus::free;
  };
  const PlanPortfolio portfolio = portfolio_of(state, plan);
  for (const PlanPortfolio::Part& part : portfolio.parts) {
    if (!part.is_active) continue;
    std::ranges::for_each(part.members, release);
    if (part.group) state.groups.at(*part.group).pool = {};
  }
  for (const PlanPortfolio::Member& other : portfolio.others)
    if (other.is_dropped() && !other.has_position()) release(other);
}

// A group's member that is flat joins its open source if a slot is free.
void take_free_slot(Investor::State& state, SubscriptionId member) {
  Investor::Holding& holding = state.holdings.at(member);
  if (!holding.group) return;
  const auto in_use = std::ranges::count_if(state.holdings, [&](const auto& other) {
    return other.second.is_member_of(*holding.group) && other.second.stake.position != Quantity{};
  });
  if (in_use < state.groups.at(*holding.group).slots) holding.slot = SlotStatus::held;
}

// Returns the deposit with the remainders that the step before it takes from the parts.
Money gather_for_deposit(AllocationParts& parts, Money amount, Money unit) {
  allocate_by_weight(parts, {Flow::gather, unit, amount});
  for (AllocationPart& part : parts) {
    amount += std::exchange(part.equity, part.capital) - part.capital;
    part.locked = std::min(part.locked, part.equity);
  }
  return amount;
}

void add_holder(const LostOrder& order, InvestorId investor, const PlanPart& wanted, PlanHolders& planned) {
  const Investor::State& state = order.past.investors.at(investor);
  for (const PlanPortfolio::Part& part : portfolio_of(state, planned.plan).parts)
    for (const PlanPortfolio::Member& member : part.members) {
      if (part.planned != &wanted || member.product != order.fill.product || !member.holding) continue;
      if (!member.is_active() && !member.has_position()) continue;
      const Quantity position = member.holding->stake.position;
      planned.holders.push_back(
          {investor, member.subscription, std::max(virtual_capital(state), Money{}), order.lots_in(position)});
      planned.net += position;
    }
}

// The lots that the allocation rule buys or sells for each holder.
LotCounts lots_by_rule(const LostOrder& order, const PlanHolders& planned, bool adds, const PastSources& sources,
                       Assumptions assumed) {
  PastInvestors past = order.past;
  for (const LostFill& other : order.fills)
    if (const Booking* booking = order.assignment_of(other); assumed.with_nearby_orders && booking &&
                                                             other.product != order.fill.product && other.at <= order.at &&
                                                             order.is_nearby(other))
      past.take_out(*booking);
  std::map<Time, std::set<InvestorId>> depositors;
  for (const Booking* payment : order.lost_payments()) {
    const Time date = start_of_day(past.books, payment->value_at.value_or(payment->at));
    if (assumed.before_payments && date == start_of_day(past.books, order.at))
      past.take_out(*payment);
    else if (payment->id.kind == BookingKind::deposit)
      depositors[date].insert(payment->rows.begin()->first.first);
  }
  const InvestmentDue due = next_investment(past.books, InvestmentStep::sale, &planned.plan, order.at);
  const Flow flow = assumed.only_deposits ? Flow::deposit : adds ? Flow::purchase : Flow::rebalance;
  LotCounts lots;
  for (const PlannedHolder& holder : planned.holders) {
    std::int64_t& traded = lots.emplace_back();
    if (assumed.only_deposits && (!adds || depositors.empty() || !depositors.rbegin()->second.contains(holder.investor)))
      continue;
    Investor::State& state = past.investors.at(holder.investor);
    const Money overdraft_max = Money::from_units(std::max(virtual_capital(state), Money{}).units() / 100);
    if (!assumed.keeps_capital) pool_capital(state, planned.plan);
    if (adds) take_free_slot(state, holder.subscription);
    const PlanPortfolio portfolio = portfolio_of(state, planned.plan);
    const Money cash = state.unallotted - pooled_cash(state) - state.payable;
    Money amount = flow == Flow::deposit ? whole_units(std::max(cash, Money{}), due.minimum_unit).whole : Money{};
    PlanAllocation allocation(state, portfolio,
                              {flow, cash - amount, due.minimum_unit, due.lots, sources.open, due.allows_credit, due.costs});
    if (assumed.keeps_capital) amount = gather_for_deposit(allocation.parts, amount, due.minimum_unit);
    allocate_by_weight(allocation.parts, {flow, due.minimum_unit, amount, overdraft_max});
    for (std::size_t i = 0; i < allocation.parts.size(); ++i)
      if (const auto* member = allocation.places[i].member; member && member->subscription == holder.subscription)
        traded = std::max<std::int64_t>((allocation.parts[i].lots - allocation.parts[i].held) * (adds ? 1 : -1), 0);
  }
  return lots;
}

// The deposits of a day may have shared an order. Newcomers buy one step before the others, and any deposit may be posted
// alone.
std::vector<LotCounts> possible_orders_of_deposits(const PlanHolders& planned, const LotCounts& all) {
  std::vector<LotCounts> orders{all, all, all};
  for (std::size_t i = 0; i < all.size(); ++i) {
    orders[planned.holders[i].lots == 0 ? 1 : 2][i] = 0;
    if (all[i] != 0) orders.emplace_back(all.size())[i] = all[i];
  }
  return orders;
}

// Replaces `best` with each order that comes closer to the lost one.
void try_assumptions(const LostOrder& order, const PlanHolders& planned, bool adds, const PastSources& sources, RuleOrder& best) {
  const auto gap = [&](const LotCounts& lots) { return std::abs(sum_of_lots(lots) - order.size); };
  for (const auto& [only_deposits, keeps_capital] : {std::pair(false, false), {true, true}, {true, false}})
    for (const bool before_payments : {false, true})
      for (const bool with_nearby_orders : {true, false}) {
        if (gap(best.lots) == 0) return;
        const LotCounts wanted =
            lots_by_rule(order, planned, adds, sources, {with_nearby_orders, before_payments, only_deposits, keeps_capital});
        for (const LotCounts& lots :
             only_deposits ? possible_orders_of_deposits(planned, wanted) : std::vector<LotCounts>{wanted})
          if (gap(lots) < gap(best.lots)) best = {lots, only_deposits, sources.is_estimate};
      }
}

}  // namespace

PlanHolders holders_of(const LostOrder& order, const InvestmentPlan& plan, const PlanPart& part) {
  PlanHolders planned{plan};
  for (const auto& [investor, follower] : order.past.books.plans.followers)
    if (follower.plan == plan.name) add_holder(order, investor, part, planned);
  return planned;
}

RuleOrder closest_rule_order(const LostOrder& order, const PlanHolders& planned, bool adds) {
  RuleOrder best{LotCounts(planned.holders.size())};
  for (const PastSources& sources : possible_sources(order, planned)) try_assumptions(order, planned, adds, sources, best);
  return best;
}

}  // namespace tally::restoring
