// `tally proxy`, which records the public address and prints its Caddyfile.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_proxy_command(Command app, CommandLine& line);

}  // namespace tally
