// `tally broker selftest`: keeps this machine's nodes away from the account, and passes control to python/tallystick/selftest.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_selftest_command(Command group, CommandLine& line);

}  // namespace tally
