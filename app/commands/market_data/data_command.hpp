// `tally data download`. A download also installs a bundled adapter that is missing.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_data_commands(Command app, CommandLine& line);

}  // namespace tally
