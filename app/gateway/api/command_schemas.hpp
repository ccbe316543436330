// The request bodies of commands and signals in OpenAPI, derived from the JSON Schemas of the messages.
#pragma once

#include <boost/json/object.hpp>

namespace tally {

// Adds the schemas Command, AccountCommand and SignalRequest, and all that they refer to. The first two are unions discriminated
// by `message`.
void add_command_schemas(boost::json::object& schemas);

}  // namespace tally
