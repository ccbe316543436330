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

 private:
  struct Tracked {
    Time since{};
    bool alerted = false;
  };

  std::map<std::pair<std::string, std::string>, Tracked> tracked_;  // by code and subject
};

}  // namespace tally
