// Follows an account's problems over time. One that lasts raises one alert, and another one when it ends.
#pragma once

#include <map>

#include "messages/message.hpp"
#include "node/core/health.hpp"

namespace tally {

class ProblemTracker {
 public:
  // Dates the problems, puts the critical ones first and bounds their number. Returns the alerts that are due. Those about the
  // whole account have no subject.
  std::vector<AlertTriggered> update(HostedHealth& health, Time now);

  // The catch-up that follows interrupts trading for a moment. For up to two minutes, that raises no critical alert.
  void note_start(Time now);
  void note_wake(Time now);

 private:
  struct Tracked {
    Time since{};
    std::optional<Severity> alerted{};  // the highest so far
    bool warned = false;                // while the alert was postponed
  };

  struct Settling {
    Time began{};
    Time behind_at{};  // when the account was last seen catching up
    bool is_wake = false;
    bool has_connected = false;
  };

  bool is_settling(const HostedHealth& health, Time now);

  std::optional<Settling> settling_;
  bool postpones_ = false;                                          // an alert that was due in the last update
  std::map<std::pair<std::string, std::string>, Tracked> tracked_;  // by code and subject
};

}  // namespace tally
