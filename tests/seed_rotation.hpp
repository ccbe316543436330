// The share of a long test's seeds that one CI run takes. TALLY_TURN selects it, and .ci/run derives that from the commit.
// Without the variable, all seeds run.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <string>

namespace tally::seed_rotation {

// A test divides its expected totals by this.
inline unsigned shares() { return std::getenv("TALLY_TURN") != nullptr ? 4 : 1; }

inline bool includes(std::uint64_t seed) {
  const char* turn = std::getenv("TALLY_TURN");
  return turn == nullptr || (seed + std::stoull(turn)) % shares() == 0;
}

}  // namespace tally::seed_rotation
