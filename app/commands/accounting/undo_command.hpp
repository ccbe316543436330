// `tally undo`: lists recent bookings, and reverses one.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_undo_command(Command app, CommandLine& line);

}  // namespace tally
