// The JSON lines between the host and a strategy program. docs/reference/python.md describes them.
#pragma once

#include "strategy/engine/evaluator.hpp"

namespace tally::program_wire {

// A line that does not follow the protocol.
struct InvalidResponse : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// `state` is JSON, or empty. With `audit`, the program is asked to fail if it reads the clock.
std::string init_line(const strategy::Program& program, std::string_view state, bool audit);
std::string steps_line(const strategy::Program& program, std::span<const strategy::TimeStep> steps, bool save_state);

// These throw InvalidResponse.
std::string runtime_in(std::string_view line);
void append_signals(std::string_view line, const strategy::Program& program, std::span<const strategy::TimeStep> steps,
                    std::vector<strategy::ProgramSignal>& signals);
std::string state_in(std::string_view line);

}  // namespace tally::program_wire
