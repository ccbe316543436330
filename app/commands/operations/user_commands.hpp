// `tally user`: manages the console's users, roles and API tokens.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_user_commands(Command app, CommandLine& line);

// Sends a change of the user log to the other nodes, and warns of those that it has not reached.
void replicate_user_change(const CommandLine& line);

}  // namespace tally
