// Rate-limited alerts for input that failed validation (market/boundary/possible.hpp). The first failure of a rule raises an
// alert immediately. Further alerts follow with exponential backoff and include a count, so that a faulty sender cannot fill the
// journal.
#pragma once

#include <deque>
#include <map>
#include <mutex>

#include "market/boundary/possible.hpp"

namespace tally {

class RefusalLog {
 public:
  static constexpr std::int64_t pause_first_ns = 10 * ns_per_s;
  static constexpr std::int64_t pause_last_ns = 3'600 * ns_per_s;

  // Returns the alert to record, or nullopt during the rule's backoff. `machine` is the system time, and `now` is the account's
  // time. Thread-safe.
  std::optional<AlertTriggered> take(const boundary::Refusal& refusal, Time machine, Time now);

  // Whether an invalid report may trigger a reconciliation. The rate limit allows a burst of ten, and then one per minute.
  bool may_ask(Time machine);

  // Whether this venue report is new. The venue repeats its reports in each reconciliation. Only the newest ids are remembered.
  bool is_first(const ExecutionId& report_id);

 private:
  static constexpr std::int64_t request_burst_max = 10, request_interval_ns = 60 * ns_per_s;
  static constexpr std::size_t seen_ids_max = 1'024;

  struct RuleAlerts {
    std::uint64_t count = 0;  // since the node started
    Time last{};
    std::int64_t pause_ns = 0;
  };

  std::mutex mutex_;
  std::map<RuleId, RuleAlerts> alerts_;
  Time budget_used_until_{};  // token bucket, advanced by request_interval_ns for each request
  std::deque<ExecutionId> seen_ids_;
};

}  // namespace tally
