// The commands of `tally features` and `tally model` that need no node. They validate features, and train, import and show
// models.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_features_command(Command app, CommandLine& line);
// Returns the command group `tally model`, so that the caller can add the subcommands that need a running node.
Command add_model_commands(Command app, CommandLine& line);

}  // namespace tally
