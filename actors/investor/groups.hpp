// An investor's groups (messages/groups.hpp): groups.cpp has their commands, and slots.cpp allots their capital.
//
// Invariants
//   reserved   the pools are never negative, and together they are at most the unallotted cash
//   slots      a request is granted only while fewer members than slots hold or exit a position
//   answered   each request that is not withdrawn gets one SlotAssigned, at most window_ms + exit_wait_ms after the first one
//   no resize  capital moves to a member only with its entry
#pragma once

#include "actors/investor/investor.hpp"

namespace tally {

// Restores the first invariant after the unallotted cash has fallen. Pools give way in the order of their names.
void fit_pools(Investor::State& state);

}  // namespace tally
