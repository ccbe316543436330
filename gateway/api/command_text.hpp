// A command as it comes over HTTP. Who asks and the key are written into it, whatever the sender said.
#pragma once

#include <boost/json/value.hpp>
#include <string>

#include "messages/message.hpp"

namespace tally {

// `key`: of the Idempotency-Key header; empty: the body's, else a fresh one. Throws BadRequest and JsonError, with the path.
Message command_in(const boost::json::value& body, const std::string& by, const std::string& key);

}  // namespace tally
