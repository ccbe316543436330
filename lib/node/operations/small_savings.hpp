// A follower's money that does not pay for the smallest order yet. It needs no action, so the status does not report it.
#pragma once

#include "actors/rules/given_back.hpp"
#include "actors/subscription/subscription.hpp"
#include "actors/treasury/plans/plans.hpp"

namespace tally {

inline bool is_saving_for_order(const TreasuryState& treasury, const Subscription::State& state, const RuleId& refusal) {
  return plan_of(treasury, state.investor) && held(state) == Quantity{} &&
         (refusal == Code::BELOW_MIN_LOT || given_back::is_dust(refusal));
}

}  // namespace tally
