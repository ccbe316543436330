// The position check for an order in doubt (sent, but not acknowledged). A broker's position may show a fill before its list of
// orders does. The BrokerDesk is our own record of orders and fills, and supplies the expected position.
#pragma once

#include "venues/broker.hpp"

namespace tally {

inline Quantity listed_position(const std::vector<VenuePosition>& positions, ProductId product) {
  const auto held = std::ranges::find(positions, product, &VenuePosition::product);
  return held == positions.end() ? Quantity{} : held->quantity;
}

// Returns the signed part of `broker_position` that may be an unreported fill of the order. A change of up to 0.5 % of the
// unfilled quantity `leaves` is ignored, because it may be a reward that the broker paid in kind.
inline Quantity possible_fill(const BrokerDesk& desk, const OrderCommanded& order, Quantity leaves, Quantity broker_position) {
  const auto signed_by_side = [&](Quantity quantity) { return order.side == Side::buy ? quantity : -quantity; };
  const Quantity unexplained_change =
      signed_by_side(broker_position - desk.expected_position(order.batch.product).value_or(broker_position));
  return unexplained_change.units() > leaves.units() / 200 ? signed_by_side(std::min(unexplained_change, leaves)) : Quantity{};
}

// Removes a possible fill from the reported state. Otherwise it would become part of the expected position, and the order would
// later be closed as never received.
inline void omit_possible_fill(VenueStateReported& state, const BrokerDesk& desk, const DeskOrder& order) {
  const ProductId product = order.command.batch.product;
  const Quantity fill = possible_fill(desk, order.command, order.leaves(), listed_position(state.positions, product));
  if (fill == Quantity{}) return;
  if (const auto held = std::ranges::find(state.positions, product, &VenuePosition::product); held != state.positions.end())
    held->quantity -= fill;
  else
    state.positions.push_back({product, -fill});
  state.cash.reset();
}

}  // namespace tally
