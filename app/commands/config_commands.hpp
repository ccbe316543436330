// `tally config`: the versions of an account's configuration.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_config_commands(Command app, CommandLine& line);

}  // namespace tally
