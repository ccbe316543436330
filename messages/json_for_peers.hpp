// JSON for another Tallystick program, which may be of an earlier release during an upgrade.
//
// Such a program refuses a version or a field that it does not know. So a message that its format can express is written exactly
// as that release wrote it.
#pragma once

#include "messages/json.hpp"

namespace tally {

boost::json::value to_peer_json(const Message& message);
boost::json::value to_peer_json(const Entry& entry, Symbol shard);

}  // namespace tally
