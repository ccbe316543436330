// `tally drill rehearse`: prepares a live run against a mock broker, to be compared with its backtest. The Python package runs
// it.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_rehearse_command(Command drills, CommandLine& line);

}  // namespace tally
