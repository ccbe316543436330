// A rate limit for the log lines that an adapter can cause. It allows a burst, and then one line per interval. Thread-safe.
#pragma once

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <mutex>
#include <utility>

namespace tally {

class LogBudget {
 public:
  static constexpr int burst = 200;
  static constexpr std::chrono::seconds interval{10};

  // Whether a line may be logged now. It logs how many were omitted.
  bool admit() {
    const auto now = std::chrono::steady_clock::now();
    const std::lock_guard lock(mutex_);
    if (spent_until_ > now + burst * interval) {
      if (omitted_++ == 0) spdlog::warn("the adapter writes too much, so some of its lines are omitted");
      return false;
    }
    spent_until_ = std::max(spent_until_, now) + interval;
    if (omitted_ > 0) spdlog::warn("omitted {} lines of the adapter", std::exchange(omitted_, 0));
    return true;
  }

 private:
  std::mutex mutex_;
  std::chrono::steady_clock::time_point spent_until_;
  std::uint64_t omitted_ = 0;
};

// The budget is per process, so that restarting the adapter does not reset it.
inline LogBudget& adapter_log_budget() {
  static LogBudget budget;
  return budget;
}

}  // namespace tally
