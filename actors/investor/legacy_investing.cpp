// Deposits and rebalances under rules version 9, which older journals need for their replay. Each part rounds down alone.
#include <algorithm>

#include "actors/investor/plan_step.hpp"
#include "actors/investor/weights.hpp"

namespace tally {

// The first step of a rebalance: reduces overweight subscriptions, and closes those that the plan has dropped.
void PlanStep::legacy_sell() {
  const Money spare = spare_cash();
  const Money owed = positive_part(row_.amount - spare);
  Money total = planned_equity() + spare - weighted_share(owed, sale_cost_allowance);
  std::vector<const Member*> unweighted;
  Money movable = total;
  for (const Part& part : portfolio_.parts) movable -= part.is_active ? Money{} : positive_part(part.equity);
  Ratio weights;
  for (const Part& part : portfolio_.parts) weights += part.is_active ? part.planned->weight : Ratio{};
  // If possible, the plan's parts also raise the cash for fees owed by inactive subscriptions and those outside the plan.
  Money outside_fees;
  for (const auto& [subscription, holding] : state_.holdings)
    if (!holding.plan || !holding.terms.active) outside_fees = std::min(outside_fees + holding.stake.payable, owed);
  const bool plan_covers_debts = weights > Ratio{} && movable >= outside_fees;
  if (plan_covers_debts)
    for (Money* amount : {&total, &movable}) *amount -= outside_fees;
  // An inactive part may hold more than its weight. Its excess cannot be moved, so the other targets are scaled down.
  const Money equity_to_distribute = weighted_share(total, weights) > positive_part(movable)
                                         ? scaled(positive_part(movable), Ratio::whole(1), weights, Rounding::down)
                                         : total;
  for (Part& part : portfolio_.parts) {
    const Money target = member_target(part, equity_to_distribute);
    for (Member& member : part.members) {
      if (member.is_dropped()) {
        deactivate_and_close(member);
      } else if (member.holding && !member.holding->terms.active) {
        unweighted.push_back(&member);
      } else if (member.holding && member.holding->source != delivery_source()) {
        if (member.is_listed) apply_terms(part, member);
        request_reduction(member, ResizeKind::shrink, target);
      }
    }
  }
  for (const Member& other : portfolio_.others) {
    if (other.is_dropped())
      deactivate_and_close(other);
    else
      unweighted.push_back(&other);
  }
  if (owed > Money{} && !plan_covers_debts) sell_to_repay_debt(unweighted, positive_part(-movable));
}

// Distributes free cash among the underweight parts. A rebalance also redistributes the groups' cash pools.
void PlanStep::legacy_invest() {
  const bool rebalances = due_.step == InvestmentStep::purchase;
  const Money spare = spare_cash();
  Money amount = rebalances ? spare : std::min(row_.amount, spare);
  WeightedPart cash{Ratio::whole(1), spare - amount};
  for (const GroupId group : portfolio_.dropped_groups)
    if (const Money pool = state_.groups.at(group).pool; rebalances && pool > Money{}) {
      change_pool(group, nullptr, -pool);
      amount += pool;
    }
  boost::container::small_vector<WeightedPart, 8> shares;
  const auto redistributed_pool = [&](const Part& part) {
    return rebalances && part.is_active ? round_down_cash(part.pool) : Money{};
  };
  for (const Part& part : portfolio_.parts) {
    amount += redistributed_pool(part);
    shares.push_back({part.is_active ? part.planned->weight : Ratio{}, part.equity - redistributed_pool(part)});
    cash.weight -= shares.back().weight;
    if (!part.is_active) cash.equity += part.equity;
  }
  shares.push_back(cash);
  fill_by_weight({shares.data(), shares.size()}, round_down_cash(amount), due_.minimum_unit);
  for (const bool reducing : {true, false})  // reductions first, so that the pools never exceed the unallotted cash
    for (std::size_t i = 0; i < portfolio_.parts.size(); ++i) {
      Part& part = portfolio_.parts[i];
      const Money change = shares[i].added - redistributed_pool(part);
      if (part.is_active && reducing == (change < Money{}) && (change > Money{} || (rebalances && part.equity > Money{})))
        legacy_fund(part, change);
    }
  for (const Member& other : portfolio_.others)
    if (due_.plan.name.empty() && other.has_position() && other.holding->terms.active) request_increase(other);
}

void PlanStep::legacy_fund(Part& part, Money amount) {
  const bool rebalances = due_.step == InvestmentStep::purchase, trades_now = rebalances || !due_.plan.waits_for_signal;
  create_members(part, amount);
  if (!part.group) allot(part.members.front(), amount);
  if (!trades_now) return;
  if (part.group)
    legacy_fund_slots(part, part.pool + amount);
  else
    request_increase(part.members.front());
}

// Each slot has the same weight. The capital for free slots stays in the pool until a member opens a position.
void PlanStep::legacy_fund_slots(const Part& part, Money pool) {
  std::vector<WeightedPart> shares;
  WeightedPart free_slots{Ratio::whole(part.planned->slots), {}};
  for (const Member& member : part.members) {
    shares.push_back({Ratio::whole(member.holds_slot() ? 1 : 0), member.equity});
    free_slots.weight -= shares.back().weight;
    if (!member.holds_slot()) free_slots.equity += member.equity;
  }
  shares.push_back(free_slots);
  fill_by_weight(shares, round_down_cash(pool), due_.minimum_unit);
  for (std::size_t i = 0; i < part.members.size(); ++i) {
    const Member& member = part.members[i];
    allot(member, shares[i].added);
    if (member.holds_slot() ? shares[i].added > Money{} || due_.step == InvestmentStep::purchase
                            : member.is_listed && member.is_active() && free_slots.weight > Ratio{})
      request_increase(member);
  }
}

}  // namespace tally
