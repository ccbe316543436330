// What a node's notifier has to do, judged by the status. These rules do no I/O.
#pragma once

#include "node/core/health.hpp"

namespace tally {

// The code of the reason why an exit might not work, or why this node cannot know. Empty if the dead man's switch may be
// requested.
std::string exit_obstacle(const NodeHealth& health, const std::string& account);

// Whether this standby must deliver to a destination, because the leader and every standby before it by name fail to.
bool must_stand_in(const NodeHealth& health, const std::string& account, const std::string& destination);

}  // namespace tally
