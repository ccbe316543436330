// The position check for an order in doubt. A broker's position may show a fill before its list of orders does.
#pragma once

#include "venues/broker.hpp"

namespace tally {

inline Quantity listed_position(const std::vector<VenuePosition>& positions, ProductId product) {
  const auto held = std::ranges::find(positions, product, &VenuePosition::product);
  return held == positions.end() ? Quantity{} : held->quantity;
}

// Returns the signed part of the broker's position `held` that may be an unreported fill of the order. A change of up to 0.5 % of
// `leaves` is ignored, because it may be a reward that the broker paid in kind.
inline Quantity possible_fill(const BrokerDesk& desk, const OrderCommanded& order, Quantity leaves, Quantity held) {
  const auto towards = [&](Quantity quantity) { return order.side == Side::buy ? quantity : -quantity; };
  const Quantity moved = towards(held - desk.expected_position(order.batch.product).value_or(held));
  return moved.units() > leaves.units() / 200 ? towards(std::min(moved, leaves)) : Quantity{};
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
