// `tally status`: whether a running account is trading normally, and if not, why.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_account_status_command(Command app, CommandLine& line);

}  // namespace tally
