// `tally cluster set-address`.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_cluster_address_command(Command cluster_group, CommandLine& line);

}  // namespace tally
