// Runs the worlds of many seeds: bounded in ctest; longer with TALLY_SIMULATION_SEEDS=COUNT and TALLY_SIMULATION_FIRST=SEED.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <iostream>
#include <string>

#include "tests/support/seed_rotation.hpp"

namespace tally::simulation {

inline std::uint64_t number_from(const char* name, std::uint64_t otherwise) {
  const char* text = std::getenv(name);
  return text ? std::stoull(text) : otherwise;
}

// What all of them did, and how many failed; each failure is printed with the command that replays it. `World(seed).run()` gives
// an outcome with failure, ended_at, trace, add and counts.
template <class World, class Outcome>
std::uint64_t run_seeds(const std::string& program, std::uint64_t seeds_in_ctest, Outcome& sum) {
  constexpr std::uint64_t failures_max = 10;
  constexpr std::int64_t ns_per_ms = 1'000'000;
  const std::uint64_t first = seed_rotation::first_seed();
  const std::uint64_t count = number_from("TALLY_SIMULATION_SEEDS", seeds_in_ctest);
  std::uint64_t failed = 0;
  const auto fail = [&](std::uint64_t seed, const std::string& what) {
    ++failed;
    std::cout << "seed " << seed << what << "\n  TALLY_SIMULATION_TRACE=1 TALLY_SIMULATION_FIRST=" << seed
              << " TALLY_SIMULATION_SEEDS=1 " << program << std::endl;
  };
  for (std::uint64_t seed = first; seed < first + count && failed < failures_max; ++seed) {
    if (!seed_rotation::includes(seed)) continue;
    const Outcome outcome = World(seed).run();
    if (!outcome.failure.empty()) fail(seed, " at " + std::to_string(outcome.ended_at / ns_per_ms) + " ms: " + outcome.failure);
    // The same world again: each one in ctest, every tenth in the long mode.
    if ((count <= seeds_in_ctest || seed % 10 == 0) && World(seed).run().trace != outcome.trace)
      fail(seed, " is not the same world twice");
    sum.add(outcome);
  }
  std::cout << count / seed_rotation::shares() << " seeds from " << first << ": " << sum.counts() << "; " << failed << " failed\n";
  return failed;
}

}  // namespace tally::simulation
