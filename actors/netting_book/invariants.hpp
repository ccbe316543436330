// The invariants of a netting book's state, which hold between any two inputs.
#pragma once

#include <string_view>

#include "actors/netting_book/netting_book.hpp"

namespace tally {

// Returns the first invariant that does not hold, or an empty text. It takes time proportional to the members of the open
// batches.
std::string_view broken_invariant(const NettingBook::State& state);

}  // namespace tally
