// The breakdown of an open drift (a reconciliation break) into the individual differences that it accumulated. Each part lists
// the subscriptions that held the product at its effective time (position_trail.hpp).
#pragma once

#include "node/account/admission/admit.hpp"
#include "node/account/admission/pro_rata.hpp"

namespace tally {

struct DriftPart {
  Quantity quantity;
  Money amount;
  std::string cause;
  // Sorted by subscription. For a trade's fee, the subscriptions in that trade with their quantities.
  std::vector<DriftHolder> holders;
  // The fee or round-trip P&L of a trade that this account did not place. `holders` is empty while that trade has no owner.
  bool is_of_manual_trade = false;
};

// The parts add up to the drift. Consecutive differences with the same cause and holders are merged.
std::vector<DriftPart> drift_history(AdmissionContext& context, std::uint64_t drift, ProductId product);

}  // namespace tally
