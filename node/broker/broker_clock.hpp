// A check of the broker process's clock against the server time of a built-in broker. External adapters use AdapterClock instead.
#pragma once

#include <memory>

#include "node/broker/broker_config.hpp"
#include "node/venue/clock_poller.hpp"

namespace tally {

// Starts polling and waits for the first response. Returns null if the broker does not provide its time.
std::unique_ptr<ClockPoller> poll_broker_clock(const BrokerConfig& config);

}  // namespace tally
