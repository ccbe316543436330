// An investor's groups (messages/groups.hpp): groups.cpp has their commands, and slots.cpp allots their capital.
//
// Invariants
//   reserved   the pools are never negative, and together they are at most the unallotted cash
//   slots      a request is granted only while fewer members than slots hold or exit a position
//   answered   each request that is not withdrawn gets one SlotAssigned, at most window_ms + exit_wait_ms after the first one.
//              If the market of an exit stays closed, the wait lasts until closed_market_wait_ns after its last price
//   no resize  capital moves to a member only with its entry, or by a plan (investing.cpp)
#pragma once

#include <algorithm>

#include "actors/investor/investor.hpp"

namespace tally {

inline constexpr std::int64_t closed_market_wait_ns = 12 * ns_per_day;  // covers the Lunar New Year

// A same-open group keeps a deadline of this kind while it has entries under way, so hosts need not look at other investors.
inline constexpr std::string_view same_open_deadline_prefix = "open:";

// Whether a same-open group has an entry that waits for an exit or for its own fill.
bool awaits_open(const Investor::State& state);

// Whether the next bars are to be opened. `state_of` returns the state of the investor with that key.
template <class Deadlines, class StateOf>
bool wants_opening(const Deadlines& deadlines, const StateOf& state_of) {
  return std::ranges::any_of(deadlines, [&](const auto& deadline) {
    return deadline.target.kind == EntityKind::investor && deadline.name.starts_with(same_open_deadline_prefix) &&
           awaits_open(state_of(deadline.target.key));
  });
}

// Restores the first invariant after the unallotted cash has fallen. Pools give way in the order of their names.
void fit_pools(Investor::State& state);

}  // namespace tally
