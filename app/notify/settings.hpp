// The notifier's settings: where alerts go, and how often. docs/reference/status.md describes the file.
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
  Severity severity = Severity::info;  // the minimum severity that is sent
  InvestorId investor{};               // limits the alerts to this investor; empty for an operator, who receives all
  std::string webhook_file{};          // a private file with the URL, which is read for each delivery
};

struct NotifyIntervals {
  std::int64_t group_seconds = 300;         // repeats of an alert within this time are sent together
  std::int64_t repeat_seconds = 1'800;      // between reminders of an open critical alert
  std::int64_t heartbeat_seconds = 86'400;  // 0: no heartbeat
  std::int64_t down_seconds = 60;           // until a node that is down or has no leader is reported
  std::int64_t timeout_seconds = 30;        // per delivery attempt
};

// A URL that the leader pings only while it could send exit orders. An external monitor raises the alarm if the pings stop.
struct DeadMansSwitch {
  static constexpr const char* name = "dead man's switch";  // not a valid destination name

  std::string url_file{};  // empty: there is no switch
  std::int64_t interval_seconds = 60;

  NotifyDestination destination() const { return {.name = name, .webhook_file = url_file}; }
};

struct NotifySettings {
  static constexpr std::size_t destinations_max = 100;  // each needs one of the cluster's 256 cursors

  std::vector<NotifyDestination> destinations;
  NotifyIntervals intervals;
  std::string cursor = "notify";
  bool only_on_leader = false;
  DeadMansSwitch dead_mans_switch{};
  bool supervised = false;  // tallyd runs this notifier
};

// These throw ProfileError.
// `replicated` reads a file that all nodes share: it ignores this machine's files and programs, and refuses a URL in the file.
NotifySettings read_notify_settings(const std::filesystem::path& file, bool replicated = false);
NotifySettings notify_settings_in(const std::string& text, const std::string& name, bool replicated);

// The file with the destination's secret: its webhook file, or apprise's configuration. Empty if it has none.
std::string secret_file_of(const NotifyDestination& destination);
// Throws std::runtime_error if its file cannot be read.
std::string webhook_url(const NotifyDestination& destination);

// Why the destination cannot be used on this machine; empty if it can.
std::string problem_of(const NotifyDestination& destination);

}  // namespace tally
