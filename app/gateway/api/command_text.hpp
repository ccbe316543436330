// Parser for a command in an HTTP request body. The authenticated user always replaces the body's `by` field.
#pragma once

#include <boost/json/value.hpp>
#include <string>

#include "messages/message.hpp"

namespace tally {

// `key` is the Idempotency-Key header. If it is empty, the body's key is used, or else a new one is generated.
// Throws BadRequest or JsonError with the JSON path of the error.
Message parse_api_command(const boost::json::value& body, const std::string& by, const std::string& key);

}  // namespace tally
