// The operation price_history: one page of the broker's history.
//
// An account cannot reload or move while an operation runs, so this one waits a second at most. A slower page has the status
// try_again, and a later request for the same product, interval and start collects it.
#pragma once

#include "node/core/control/control_server.hpp"

namespace tally {

// `venue_address` is empty for the node's own simulated exchange, which has no history.
ControlServer::Operation price_history_operation(const std::string& venue_address);

}  // namespace tally
