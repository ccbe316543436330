// Rate-limited logging of denials, with their rule and reason.
//
// The first denial by a rule is logged immediately. Further ones are logged at most every ten seconds, with the number that were
// suppressed, so that a burst of denied signals does not flood the log.
#pragma once

#include <chrono>
#include <map>

#include "messages/entry.hpp"

namespace tally {

class DenialLog {
 public:
  using Clock = std::chrono::steady_clock;
  static constexpr auto between_lines = std::chrono::seconds(10);

  // Not thread-safe.
  void take(const Entry& entry, Clock::time_point now = Clock::now());

 private:
  struct LoggedRule {
    Clock::time_point at;
    std::uint64_t suppressed = 0;  // denials not logged since `at`
  };
  std::map<RuleId, LoggedRule> last_logged_;
};

}  // namespace tally
