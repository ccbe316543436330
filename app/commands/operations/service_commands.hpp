// `tally service`: runs an account as a systemd service of its owner, and removes that service.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_service_commands(Command app, CommandLine& line);

}  // namespace tally
