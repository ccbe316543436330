// The request bodies of commands and signals in OpenAPI, derived from the JSON Schemas of the messages.
#pragma once

#include <boost/json/object.hpp>

namespace tally {

// Adds Command and AccountCommand, which are unions discriminated by `message`, SignalRequest, and all that they refer to.
void add_command_schemas(boost::json::object& schemas);

}  // namespace tally
