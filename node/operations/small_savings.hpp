// A follower's money that does not pay for the smallest order yet. It needs no action, so the status does not report it.
#pragma once

#include "actors/rules/given_back.hpp"
#include "actors/subscription/subscription.hpp"
#include "actors/treasury/order_conditions.hpp"
#include "actors/treasury/plans/plans.hpp"

namespace tally {

inline bool is_below_smallest_order(const TreasuryState& treasury, const Subscription::State& state) {
  const LotTerms lot = current_lot_terms(treasury, state.product);
  return (equity(state, state.price) - state.costs.per_trade()).units() / lot.lots_min < lot.value.units();
}

inline bool is_saving_for_order(const TreasuryState& treasury, const Subscription::State& state, const RuleId& refusal) {
  if (!plan_of(treasury, state.investor) || held(state) != Quantity{}) return false;
  if (refusal != Code::WITHDRAWAL) return refusal == Code::BELOW_MIN_LOT || given_back::is_dust(refusal);
  return !state.slot && is_below_smallest_order(treasury, state);
}

}  // namespace tally
