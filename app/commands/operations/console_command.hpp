// `tally console`: serves the web console and the HTTP API.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_console_command(Command app, CommandLine& line);

}  // namespace tally
