// Tracks an account's health problems over time. A lasting problem raises one alert, and a recovery alert when it ends.
#pragma once

#include <map>

#include "messages/message.hpp"
#include "node/core/health.hpp"

namespace tally {

class ProblemTracker {
 public:
  // Sets each problem's start time, puts critical problems first and limits their number. Returns the alerts that are due.
  // Account-wide alerts have no subject.
  std::vector<AlertTriggered> update(HostedHealth& health, Time now);

  // Call these when the account starts or the machine wakes from sleep. The catch-up that follows briefly interrupts trading, so
  // critical alerts about it are postponed for up to two minutes (the settling period).
  void note_start(Time now);
  void note_wake(Time now);

 private:
  struct Tracked {
    Time since{};
    std::optional<Severity> alerted{};  // the highest severity raised so far
    bool warned = false;                // a warning was raised while the alert was postponed
  };

  struct Settling {
    Time began{};
    Time behind_at{};  // when the account was last seen catching up
    bool is_wake = false;
    bool has_connected = false;
  };

  bool is_settling(const HostedHealth& health, Time now);

  std::optional<Settling> settling_;
  bool postpones_ = false;                                          // the last update postponed an alert
  std::map<std::pair<std::string, std::string>, Tracked> tracked_;  // by code and subject
};

}  // namespace tally
