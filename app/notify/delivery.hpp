// One attempt to deliver a notification to a webhook or a command.
#pragma once

#include "app/notify/outbox.hpp"

namespace tally {

struct DeliveryFailure {
  std::string cause{};   // empty: it was delivered
  std::string output{};  // the program's last error line. It may contain a secret, so it stays on this machine

  std::string text() const { return output.empty() ? cause : cause + ": " + output; }
};

// What would make every attempt on this machine fail; empty if nothing is known. It sends nothing.
std::string delivery_obstacle(const NotifyDestination& destination);

// A URL may be a secret, so it reaches no process list or log.
DeliveryFailure deliver(const NotifyDestination& destination, const Notification& notification, const std::string& account,
                        std::int64_t timeout_seconds);
// Sends a GET request. A failure has no output, which could name the host.
DeliveryFailure request_switch(const DeadMansSwitch& settings, std::int64_t timeout_seconds);
// Sends a test message to a destination, or one request to DeadMansSwitch::destination().
DeliveryFailure deliver_test(const NotifyDestination& destination, std::int64_t timeout_seconds);

}  // namespace tally
