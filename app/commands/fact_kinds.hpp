// The subcommands of `tally fact` that each book one kind of fact.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_fact_kind_commands(Command group, CommandLine& line);

}  // namespace tally
