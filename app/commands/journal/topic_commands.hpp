// tally topic: events by topic, from any node, with cursors that survive whoever reads.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_topic_commands(Command app, CommandLine& line);

}  // namespace tally
