// `tally broker conformance`: tests an external adapter against a mock of its broker.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_conformance_command(Command group, CommandLine& line);

}  // namespace tally
