// `tally data download` and `tally broker install`. A download also installs a bundled adapter that is missing.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_data_commands(Command app, CommandLine& line);
void add_adapter_install_command(Command broker_group, CommandLine& line);

}  // namespace tally
