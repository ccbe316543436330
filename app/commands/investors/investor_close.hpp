// `tally investor close`, `write-off` and `release-reserve`.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_investor_close_command(Command group, CommandLine& line);

}  // namespace tally
