// The invariants of the treasury's state, which hold between any two inputs.
#pragma once

#include <string>

#include "actors/treasury/state.hpp"

namespace tally {

// Returns the invariants that do not hold, or an empty text. It names them all, because one that an operator has accepted must
// not hide another in the whole account's books. It takes time proportional to the account's size.
std::string broken_invariant(const TreasuryState& state);

// Whether a host should postpone the check after a step. Never while a payout is open, because any input may clear that.
bool is_costly_to_check(const TreasuryState& state);

}  // namespace tally
