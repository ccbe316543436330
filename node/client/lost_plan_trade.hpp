// The owners of a fill that a restored journal has lost (messages/restores.hpp), if it was a plan's or a signal's trade.
//
// The broker does not know the owners of a netted order. So the decision is made again, with the books of the fill's time.
// The quotes of that decision are lost too, so the fill prices and the closing prices are used instead.
#pragma once

#include "actors/reconciliation/restore_state.hpp"
#include "node/account/admission/admit.hpp"

namespace tally {

struct PlanShares {
  std::vector<DriftShare> shares{};  // they add up to the fill, or are empty
  bool is_estimate = false;          // the decision could not be reproduced, so the original may have had other shares
  std::string refusal{};             // cause and remedy, if a payment is missing or nobody had a cause to trade
  std::string distance{};            // how far the order was from the rule's, if at all
};

// The shares are empty if the fill fits no single part of the plan. An entry includes the source's followers outside the plan.
PlanShares plan_shares(const LostFill& fill, PlanId plan, AdmissionContext& context);

// Among all followers of the source. The shares are empty if no signal of it explains the fill.
PlanShares signal_shares(const LostFill& fill, SignalSourceId source, AdmissionContext& context);

// Returns cause and remedy if the fill's order cannot have been for this investor alone.
std::string sole_owner_refusal(const LostFill& fill, InvestorId investor, AdmissionContext& context);

}  // namespace tally
