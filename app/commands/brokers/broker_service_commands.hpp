// The subcommands of `tally broker` for a broker process that tallyd runs.
#pragma once

#include <boost/json/object.hpp>

#include "app/commands/command_line.hpp"

namespace tally {

// Sends a request to the running node, which forwards it to the account's leader.
boost::json::object ask_broker_service(const CommandLine& line, const boost::json::object& request);

void add_broker_service_commands(Command broker_group, CommandLine& line);

}  // namespace tally
