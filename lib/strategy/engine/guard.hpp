// The analysis that lets a strategy skip its rules between its scheduled days.
#pragma once

#include "strategy/engine/program.hpp"

namespace tally::strategy {

// How many values the instruction takes from the stack. It pushes one.
std::size_t operand_count(Code code);

// Whether the rule is false whenever the condition in `slot` is false, and keeps no state that needs every bar. This holds for
// `first_of_month and rank(momentum) <= 2`, but not for a rule with a crossing.
bool is_guarded_by(const Routine& rule, std::uint32_t slot);

}  // namespace tally::strategy
