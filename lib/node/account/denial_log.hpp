// Writes denials to the node's log: rule and reason, in English.
//
// The first of a rule at once, the next ones at most every ten seconds, with how many there were: a flood of signals that are all
// denied for one reason must not flood the log.
#pragma once

#include <chrono>
#include <map>

#include "messages/entry.hpp"

namespace tally {

class DenialLog {
 public:
  using Clock = std::chrono::steady_clock;
  static constexpr auto between_lines = std::chrono::seconds(10);

  // From one thread.
  void take(const Entry& entry, Clock::time_point now = Clock::now());

 private:
  struct Said {
    Clock::time_point at;
    std::uint64_t silent = 0;  // since then
  };
  std::map<RuleId, Said> said_;
};

}  // namespace tally
