// One attempt to deliver a notification to a webhook or a command.
#pragma once

#include "app/notify/outbox.hpp"

namespace tally {

struct DeliveryFailure {
  std::string cause{};   // empty if the delivery succeeded
  std::string output{};  // the program's last error line. It may contain a secret, so it stays on this machine

  std::string text() const { return output.empty() ? cause : cause + ": " + output; }
};

// The reason why every delivery from this machine would fail, or an empty string if none is known. Sends nothing.
std::string destination_setup_error(const NotifyDestination& destination);

// Sends the notification. A webhook URL may be a secret, so it never appears in a process list or log.
DeliveryFailure deliver(const NotifyDestination& destination, const Notification& notification, const std::string& account,
                        std::int64_t timeout_seconds);
// Pings the dead man's switch with a GET request. A failure omits curl's output, which could reveal the host.
DeliveryFailure ping_dead_mans_switch(const DeadMansSwitch& settings, std::int64_t timeout_seconds);
// Sends a test message to a destination, or one request to DeadMansSwitch::destination().
DeliveryFailure deliver_test(const NotifyDestination& destination, std::int64_t timeout_seconds);

}  // namespace tally
