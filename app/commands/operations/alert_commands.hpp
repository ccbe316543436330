// `tally alert` lists and acknowledges alerts, and `tally notify` delivers them.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_alert_commands(Command app, CommandLine& line);

}  // namespace tally
