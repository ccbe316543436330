// `tally broker`: commands that run and manage the process that connects an account to a real broker.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_broker_commands(Command app, CommandLine& line);

}  // namespace tally
