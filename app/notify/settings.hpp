// The notifier's settings: where alerts go, and how often. docs/reference/notifications.md describes the file.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "messages/configuration.hpp"

namespace tally {

struct NotifyDestination {
  std::string name;
  std::string webhook{};               // a URL; empty if there is a command
  std::vector<std::string> command{};  // receives the notification on standard input
  bool json = false;                   // the command receives JSON instead of text
  Severity severity = Severity::info;  // the lowest that is sent
  InvestorId investor{};               // receives only this investor's alerts; empty: an operator, who receives all
};

struct NotifyIntervals {
  std::int64_t group_seconds = 300;         // repeats of an alert within this time are sent together
  std::int64_t repeat_seconds = 1'800;      // between reminders of an open critical alert
  std::int64_t heartbeat_seconds = 86'400;  // 0: no heartbeat
  std::int64_t down_seconds = 60;           // until a node that is down or has no leader is reported
  std::int64_t timeout_seconds = 30;        // of one delivery
};

struct NotifySettings {
  static constexpr std::size_t destinations_max = 100;  // each has a cursor, and a cluster has 256

  std::vector<NotifyDestination> destinations;
  NotifyIntervals intervals;
  std::string cursor = "notify";
  bool only_on_leader = false;
};

// Throws ProfileError.
// `replicated` validates a file for other nodes: it ignores this machine's files and programs, and refuses a URL in the file.
NotifySettings read_notify_settings(const std::filesystem::path& file, bool replicated = false);

// Why the destination cannot be used; empty if it can.
std::string problem_of(const NotifyDestination& destination);

}  // namespace tally
