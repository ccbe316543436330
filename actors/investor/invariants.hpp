// The invariants of an investor's state, which hold between any two inputs.
#pragma once

#include <algorithm>
#include <string_view>

#include "actors/investor/investor.hpp"

namespace tally {

// Returns the first invariant that does not hold, or an empty text.
inline std::string_view broken_invariant(const Investor::State& state) {
  Money buffer;
  for (const auto& [subscription, holding] : state.holdings) {
    if (holding.buffer < Money{}) return "no share of the buffer is negative";
    if (holding.group && !state.groups.contains(*holding.group)) return "a member's group exists";
    buffer += holding.buffer;
  }
  if (buffer != state.buffer) return "the buffer is the sum of its shares";
  for (const auto& [name, group] : state.groups) {
    if (group.pool < Money{}) return "no pool is negative";
    if (!group.requests.empty() && !group.window_end) return "a request for a slot has a deadline";
  }
  if (pooled_cash(state) > std::max(state.unallotted, Money{})) return "the pools are part of the unallotted cash";
  if (const auto& open = state.withdrawal) {
    if (open->clearing == !open->awaited.empty()) return "a withdrawal waits either for the treasury or for its subscriptions";
    if (open->requests > Investor::withdrawal_requests_max) return "a withdrawal's requests are bounded";
  }
  if (state.queued && !state.withdrawal && !state.closing) return "a withdrawal is queued only behind another";
  if (state.closing && state.closing->paid) return "a closing ends with its payout";
  return {};
}

}  // namespace tally
