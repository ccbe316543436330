// The part of `tally protection` that other commands use.
#pragma once

#include "app/commands/command_line.hpp"
#include "messages/instructions.hpp"

namespace tally {

// Submits the change. In a terminal, it first asks if that would close an investor out at once.
void set_close_out(const CommandLine& line, const SetInstructions& command);

}  // namespace tally
