// tally tree: the supervision tree, from the cluster down to the actors.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_tree_command(Command app, CommandLine& line);

}  // namespace tally
