// `tally subscription mismatches`, `enter` and `accept`.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_late_entry_commands(Command group, CommandLine& line);

}  // namespace tally
