// `tally user`: who gets into the console.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_user_commands(Command app, CommandLine& line);

// Sends a change of the user log to the other nodes, and warns of those that it has not reached.
void replicate_user_change(const CommandLine& line);

}  // namespace tally
