// Rules that derive a notifier's duties from the node's health report. They do no I/O.
#pragma once

#include "node/core/health.hpp"

namespace tally {

// A code that explains why exit orders might fail, or why this node cannot verify that they would work. If it is empty, the
// notifier may ping the dead man's switch.
std::string exit_blocking_problem(const NodeHealth& health, const std::string& account);

// Whether this standby must take over delivery to a destination. It must if delivery fails on the leader and on every standby
// whose node name sorts earlier.
bool must_take_over_delivery(const NodeHealth& health, const std::string& account, const std::string& destination);

}  // namespace tally
