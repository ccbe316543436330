// An order that a restored journal has lost, with the books before it, and the arithmetic that divides its lots.
#pragma once

#include "actors/reconciliation/restore_state.hpp"
#include "node/client/past_investors.hpp"

namespace tally::restoring {

using LotCounts = std::map<SubscriptionId, std::int64_t>;  // unsigned

std::int64_t sum_of_lots(const LotCounts& lots);

struct Claim {
  SubscriptionId subscription;
  Int128 target = 0;              // its size is in proportion to this
  std::int64_t held = 0;          // in lots, before the order
  std::int64_t most = INT64_MAX;  // that it can trade
};

// Adds or removes up to `lots`, so that the sizes come closest to the proportions of the targets.
LotCounts level_lots(const std::vector<Claim>& claims, std::int64_t lots, bool adds = true);

struct LostOrder {
  // The arguments outlive this object.
  LostOrder(const LostFill& one_fill, AdmissionContext& admission);

  bool is_own(const LostFill& other) const;
  bool is_nearby(const LostFill& other) const;   // on the same side, and close enough in time to be of the same decision
  bool is_sibling(const LostFill& other) const;  // nearby, and of another order in the same product
  bool has_opposite_trade() const;               // as close in time, in another product
  Quantity quantity_of(std::int64_t lots) const { return Quantity::from_units(lot.units() * lots); }
  std::int64_t lots_in(Quantity quantity) const { return static_cast<std::int64_t>(abs(quantity).units() / lot.units()); }
  std::int64_t lots_worth(Money value) const;
  const Booking* assignment_of(const LostFill& other) const;

  // The deposits and payouts that were recorded after the restore, and the backup's deposits that were not invested yet.
  std::vector<const Booking*> lost_payments() const;
  // Includes the further orders of the same decision.
  std::int64_t lots_of_decision() const;
  // In lots, from this order or from its whole decision, whichever is closer.
  std::int64_t distance_from(std::int64_t lots) const {
    return std::min(std::abs(size - lots), std::abs(lots_of_decision() - lots));
  }
  // `left` has the owners' lots of the whole order. The fill takes its part of what the order's earlier fills have left.
  std::vector<DriftShare> shares_of_fill(LotCounts left) const;

  const LostFill& fill;
  AdmissionContext& context;
  const std::vector<LostFill>& fills;  // of all lost orders
  Time at;                             // of the order's first fill
  PastInvestors past;
  Quantity lot;
  LotTerms lot_terms;
  std::int64_t size = 0;  // in lots, of all its fills; at least one
};

// A division of the whole order.
struct Estimate {
  LotCounts lots;
  std::int64_t distance = 0;  // between the order and the trades that its owners would have made
};

}  // namespace tally::restoring
