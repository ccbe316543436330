// The subcommands of `tally fact`. Each books one kind of fact, which is a corporate action or a non-trade payment.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_fact_kind_commands(Command group, CommandLine& line);

}  // namespace tally
