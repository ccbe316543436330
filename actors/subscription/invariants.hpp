// The invariants of a subscription's state, which hold between any two inputs.
#pragma once

#include <algorithm>
#include <string_view>

#include "actors/subscription/resize.hpp"

namespace tally {

// Returns the first invariant that does not hold, or an empty text.
inline std::string_view broken_invariant(const Subscription::State& state) {
  Quantity in_lots;
  for (const auto& lot : state.lots) in_lots += lot.quantity;
  if (in_lots != state.position) return "the position is the sum of the lots";
  if (state.buffer < Money{}) return "the buffer is not negative";
  if (state.intent && state.intent->number > state.intents) return "the latest intent has been created";
  if (state.pending && (!state.heard || !state.heard->expires_at || held_flat(state)))
    return "a pending entry has a signal and an expiry";
  if (state.stage != Subscription::Stage::none && (!state.heard || held_flat(state))) return "a staged entry has a signal";
  if (state.pending && state.loss_exit) return "no entry waits during the exit for a loss limit";
  if (state.slot && state.slot->granted && state.slot->status != SlotStatus::held) return "a granted slot is held";
  if (state.withdrawal && (state.withdrawal->released < Money{} || state.withdrawal->released >= state.withdrawal->asked))
    return "an open withdrawal has released less than it requests";
  if (!state.deliveries.empty()) return "delivered lots are passed on at once";
  return {};
}

}  // namespace tally
