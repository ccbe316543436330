// `tally drill rehearse`: prepares a rehearsal, and passes control to the Python package that runs it.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_rehearse_command(Command drills, CommandLine& line);

}  // namespace tally
