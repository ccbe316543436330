// The commission of one order at a simulated venue: a rate of the notional plus an amount per unit, raised to the minimum per
// order and then limited by the cap. The minimum and the cap apply to the order's totals, so each fill pays the change of that
// sum.
#pragma once

#include "actors/simulated_exchange/state.hpp"

namespace tally::matching {

class OrderCosts {
 public:
  // `settings` and `product` must outlive it. `order` supplies the earlier fills, and may be null.
  OrderCosts(const VenueConfigured& settings, const ProductDefined& product, const VenueOrder* order = nullptr);

  // Adds a fill and returns its fee.
  Money charge(Price price, Quantity quantity, bool maker);

 private:
  bool has_minimum_or_cap() const { return settings_.per_order_min > Money{} || settings_.per_order_share_max > Ratio{}; }
  Money add_proportional_fee(Price price, Quantity quantity, bool maker);

  const VenueConfigured& settings_;
  const ProductDefined& product_;
  Money proportional_total_;
  Money cap_;
  Money paid_;
};

}  // namespace tally::matching
