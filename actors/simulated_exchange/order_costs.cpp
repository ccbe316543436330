// The commission of one order at a simulated venue. The minimum and the cap apply to the order's total, so each fill pays the
// change in that total.
#include "actors/simulated_exchange/order_costs.hpp"

#include <algorithm>

#include "actors/rules/proportion.hpp"
#include "actors/simulated_exchange/matching.hpp"

namespace tally::matching {

// The venue does not record maker or taker status. An earlier fill at the order's limit price is assumed to be a maker fill.
OrderCosts::OrderCosts(const VenueConfigured& settings, const ProductDefined& product, const VenueOrder* order)
    : settings_(settings), product_(product) {
  if (!order || !has_minimum_or_cap()) return;
  for (const VenueTrade& trade : order->trades) {
    add_proportional_fee(trade.price, trade.quantity, has_limit(order->command.type) && trade.price == order->command.limit);
    paid_ += trade.fee;
  }
}

Money OrderCosts::charge(Price price, Quantity quantity, bool maker) {
  const Money proportional = add_proportional_fee(price, quantity, maker);
  if (!has_minimum_or_cap()) return proportional;
  Money due = settings_.per_order_min > Money{} ? std::max(proportional_total_, settings_.per_order_min) : proportional_total_;
  if (settings_.per_order_share_max > Ratio{}) due = std::min(due, cap_);
  const Money change = due - paid_;
  paid_ = due;
  return change;
}

Money OrderCosts::add_proportional_fee(Price price, Quantity quantity, bool maker) {
  const Multiplier multiplier = multiplier_of(product_);
  Money cost = fee(price, quantity, multiplier, maker ? settings_.maker_fee : settings_.taker_fee);
  if (settings_.per_unit > Money{} && product_.base_currency.empty())
    cost += proportion_of(settings_.per_unit, quantity.units(), Quantity::whole(1).units());
  if (settings_.per_order_share_max > Ratio{}) cap_ += fee(price, quantity, multiplier, settings_.per_order_share_max);
  proportional_total_ += cost;
  return cost;
}

}  // namespace tally::matching
