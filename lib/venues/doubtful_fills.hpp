// The position check for an order in doubt. A broker's position may show a fill before its list of orders does.
#pragma once

#include "venues/broker.hpp"

namespace tally {

inline Quantity listed_position(const std::vector<VenuePosition>& positions, ProductId product) {
  const auto held = std::ranges::find(positions, product, &VenuePosition::product);
  return held == positions.end() ? Quantity{} : held->quantity;
}

// The signed part of `held` that may be an unreported fill of the order. A move of up to 0.5 % of it may be a reward.
inline Quantity possible_fill(const BrokerDesk& desk, const OrderCommanded& order, Quantity leaves, Quantity held) {
  const auto towards = [&](Quantity quantity) { return order.side == Side::buy ? quantity : -quantity; };
  const Quantity moved = towards(held - desk.expected_position(order.batch.product).value_or(held));
  return moved.units() > leaves.units() / 200 ? towards(std::min(moved, leaves)) : Quantity{};
}

// If such a move were reported, it would become the expected position, and the order would end as absent.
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
