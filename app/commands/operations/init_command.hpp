// `tally init`, which creates an account that is ready to trade.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_init_command(Command app, CommandLine& line);

}  // namespace tally
