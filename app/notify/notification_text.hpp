// The text of a notification, as a person reads it on a phone.
#pragma once

#include "app/notify/outbox.hpp"

namespace tally {

// Chat services reject long messages. Their limits are in characters, so a limit in bytes is on the safe side.
inline constexpr std::size_t notification_bytes_max = 1'000;

// Valid UTF-8 of at most notification_bytes_max: a title line, a paragraph for each alert that fits, and a count of the others.
std::string notification_text(const Notification& notification, const std::string& account);

}  // namespace tally
