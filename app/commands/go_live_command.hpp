// tally broker go-live: creates the live account that succeeds a paper account.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_go_live_command(Command broker_group, CommandLine& line);

}  // namespace tally
