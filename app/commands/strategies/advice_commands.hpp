#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

// `tally model adopt`, `list`, `switch` and `rollback`. They manage the models that filter the entry signals of a node's
// strategies.
void add_advice_commands(Command group, CommandLine& line);

}  // namespace tally
