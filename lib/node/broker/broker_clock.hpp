// The check of the broker process's clock against a built-in broker. An external adapter has its own (AdapterClock).
#pragma once

#include <memory>

#include "node/broker/broker_config.hpp"
#include "node/venue/clock_poller.hpp"

namespace tally {

// Waits for the first response. Null if the broker cannot be asked for its time.
std::unique_ptr<ClockPoller> poll_broker_clock(const BrokerConfig& config);

}  // namespace tally
