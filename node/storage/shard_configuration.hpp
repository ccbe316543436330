// A profile's events, submitted where a shard's journal does not say the same already.
#pragma once

#include <vector>

#include "actors/host/live/node.hpp"
#include "node/storage/starting_point.hpp"

namespace tally {

// Whether the journal already has this event or command of a profile.
bool is_configured(const StartingPoint& point, const Message& wanted);

// Returns when they are durable. `journal` is the node's. Throws std::runtime_error where the shard refuses.
void configure_shard(Node& node, const Journal& journal, Symbol shard, const StartingPoint& point, std::vector<Message> wanted);

}  // namespace tally
