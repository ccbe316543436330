// JSON encoding for another Tallystick process, which may run an earlier release during an upgrade.
//
// An older peer refuses unknown versions and fields. A message that uses no newer feature is therefore written exactly as the
// earlier release wrote it.
#pragma once

#include "messages/json.hpp"

namespace tally {

boost::json::value to_peer_json(const Message& message);
boost::json::value to_peer_json(const Entry& entry, Symbol shard);

}  // namespace tally
