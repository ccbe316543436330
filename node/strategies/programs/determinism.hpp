// The determinism check of a strategy program. It runs the program several times in ways that must not change its signals.
// Passing is evidence, not proof: only the code that these bars reach is run.
#pragma once

#include "strategy/engine/strategy.hpp"

namespace tally {

inline constexpr std::size_t determinism_steps_max = 2'000;  // after the warm-up

struct DeterminismReport {
  std::size_t steps = 0;
  std::size_t signals = 0;  // the number of signals in the first run
  std::string runtime;
  std::string problem;  // empty: all runs gave the same signals
};

// `bars` are in order of time. If there are none, synthetic bars are used.
DeterminismReport check_determinism(const strategy::Program& program, std::span<const AnchorBar> bars);

}  // namespace tally
