// The seeds of a long test. The number in TALLY_TURN (the "turn") selects a quarter of them, and ./test sets it to 0. Without the
// variable, as in the release check, all seeds run.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <numeric>
#include <string>
#include <vector>

namespace tally::seed_rotation {

// The first seed of a test that has the tag [histories]. tools/release_check runs those tests with fresh seeds, and main.cpp
// fails a test that has only the call or only the tag.
inline bool first_seed_was_read = false;
inline std::uint64_t first_seed(std::uint64_t by_default = 1) {
  first_seed_was_read = true;
  for (const char* variable : {"TALLY_SEED", "TALLY_SIMULATION_FIRST"})
    if (const char* seed = std::getenv(variable)) return std::stoull(seed);
  return by_default;
}

// `count` seeds from first_seed(), or only TALLY_SEED.
inline std::vector<std::uint64_t> history_seeds(std::uint64_t count, std::uint64_t first_by_default = 1) {
  std::vector<std::uint64_t> seeds(std::getenv("TALLY_SEED") ? 1 : count);
  std::iota(seeds.begin(), seeds.end(), first_seed(first_by_default));
  return seeds;
}

// The number of shares into which the seeds are divided. A test divides its expected totals by it.
inline unsigned shares() { return std::getenv("TALLY_TURN") != nullptr ? 4 : 1; }

inline bool includes(std::uint64_t seed) {
  const char* turn = std::getenv("TALLY_TURN");
  return turn == nullptr || (seed + std::stoull(turn)) % shares() == 0;
}

// Runs this turn's seeds, and then further ones until `enough()` holds. So a turn that lacks a rare situation takes longer, but
// does not fail for it. Seeds rotate in blocks, because tests select variants by `seed % 2` or `seed % 8`.
template <class Run, class Enough>
void run_until(std::uint64_t first, std::uint64_t count, Run run, Enough enough) {
  constexpr std::uint64_t block = 8;
  for (std::uint64_t seed = first; seed < first + count; ++seed)
    if (includes(seed / block)) run(seed);
  for (std::uint64_t seed = first; seed < first + count && !enough(); ++seed)
    if (!includes(seed / block)) run(seed);
}

}  // namespace tally::seed_rotation
