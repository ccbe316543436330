// Investors' names on the command line, and `tally investor list`.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

// Replaces each name in the command's options by its investor's id. A command that is recorded must have an unknown
// name confirmed if it resembles an existing one.
void resolve_investor_names(const SelectedCommand& command, const CommandLine& line);

void add_investor_list_command(Command group, CommandLine& line);

}  // namespace tally
