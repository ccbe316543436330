// An investor's groups (messages/groups.hpp). A group is a set of subscriptions that share a pool of cash and a fixed number of
// position slots. groups.cpp handles the commands, and slots.cpp allots the capital.
//
// Invariants
//  - The pools are never negative, and together they are at most the unallotted cash.
//  - A slot request is granted only while fewer members than slots hold or exit a position.
//  - Each request that is not withdrawn gets one SlotAssigned, at most window_ms + exit_wait_ms after the first request. If the
//    market of an exit stays closed, the wait lasts until closed_market_wait_ns after its last price.
//  - Capital moves to a member only when it opens a position, or through an investment plan (investing.cpp).
#pragma once

#include <algorithm>

#include "actors/investor/investor.hpp"

namespace tally {

inline constexpr std::int64_t closed_market_wait_ns = 12 * ns_per_day;  // covers the Lunar New Year

// A same-open group fills its entries at the same bar open as its exits. It keeps a deadline with this prefix while it has
// pending entries, so hosts can find it without scanning all investors.
inline constexpr std::string_view same_open_deadline_prefix = "open:";

// Whether a same-open group has an entry that waits for an exit or for its own fill.
bool awaits_open(const Investor::State& state);

// Whether the simulated venue must receive the next bars at their open. `state_of` returns an investor's state by key.
template <class Deadlines, class StateOf>
bool wants_opening(const Deadlines& deadlines, const StateOf& state_of) {
  return std::ranges::any_of(deadlines, [&](const auto& deadline) {
    return deadline.target.kind == EntityKind::investor && deadline.name.starts_with(same_open_deadline_prefix) &&
           awaits_open(state_of(deadline.target.key));
  });
}

// Shrinks the pools, in order of name, until they fit the unallotted cash. Call this after that cash has decreased.
void fit_pools(Investor::State& state);

}  // namespace tally
