// `tally broker go-live`: creates a live account from a paper account.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_go_live_command(Command broker_group, CommandLine& line);

}  // namespace tally
