// The control operation `price_history`, which returns one page of the broker's historical bars.
//
// An account cannot reload or move while an operation runs, so the operation waits at most a second. If the broker is slower, the
// status is try_again, and a later request for the same product, interval and start collects the page.
#pragma once

#include "node/core/control/control_server.hpp"

namespace tally {

// `venue_address` is empty for the node's own simulated exchange, which has no history.
ControlServer::Operation price_history_operation(const std::string& venue_address);

}  // namespace tally
