// tally backup, tally restore.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_backup_commands(Command app, CommandLine& line);

}  // namespace tally
