// One attempt to deliver a notification to a webhook or a command.
#pragma once

#include "app/notify/outbox.hpp"

namespace tally {

// A title line, then one paragraph per alert.
std::string notification_text(const Notification& notification, const std::string& account);

// Returns why the attempt failed, or an empty string. A webhook's URL may be a secret, so it reaches no process list or log.
std::string deliver(const NotifyDestination& destination, const Notification& notification, const std::string& account,
                    std::int64_t timeout_seconds);

}  // namespace tally
