// Monitor of a running account. Twice a second it observes the broker, the bars, the strategies and the journal, assesses them
// (health_assessment.hpp), and records the alerts that are due (problem_tracker.hpp).
#pragma once

#include <atomic>
#include <chrono>

#include "node/account/account_node.hpp"
#include "node/core/worker.hpp"
#include "node/operations/health_assessment.hpp"
#include "node/operations/outage_watch.hpp"
#include "node/operations/problem_tracker.hpp"
#include "node/operations/status_fold.hpp"
#include "node/operations/token_watch.hpp"
#include "node/operations/usual_pauses.hpp"
#include "node/storage/users/user_log.hpp"

namespace tally {

class HealthMonitor {
 public:
  // `node` outlives the monitor. The users are read from `data`.
  HealthMonitor(AccountNode& node, const std::optional<DataDirectory>& data);

  // Does no I/O. Thread-safe. It includes STATUS_UNKNOWN if the last check is outdated.
  NodeHealth report() const;
  // Waits until the report covers every committed entry, but for two seconds at most. Thread-safe.
  void catch_up();

 private:
  using Clock = std::chrono::steady_clock;

  void step();
  HostedHealth check(const std::stop_token& stop);
  HealthObservations initial_observations() const;
  void refresh_condition();
  void check_tokens(const HealthObservations& observed, HostedHealth& health);
  void quote_products_without_bars();
  void forward_broker_alerts(const std::vector<AlertTriggered>& alerts);
  void record(AlertTriggered alert);

  AccountNode& node_;
  Time started_at_;
  Published<HostedHealth> published_;
  std::atomic<Offset> published_as_of_{0};
  std::atomic<Clock::time_point> published_current_at_{Clock::now()};  // this clock ignores sleep and simulated time
  std::atomic<bool> refresh_requested_{false};
  std::optional<OutageWatch> outages_;

  // The rest belongs to the worker.
  HostedHealth health_;    // as last published
  HostedHealth assessed_;  // the result of the last successful check
  Time checked_at_ = wall_clock();
  BrokerProbe probe_;
  RecurringClosures pauses_;
  ProblemTracker tracker_;
  Time broker_alerts_until_ = wall_clock() + -60 * ns_per_s;  // the broker process's alerts up to this time are not forwarded
  std::optional<std::set<SignalSourceId>> recorded_strategies_;
  std::optional<UserLog> users_;
  TokenWatch tokens_;
  StopDistanceWatch stop_distances_;
  StatusProjection projection_;
  AccountCondition condition_;
  Offset condition_as_of_ = 0;
  Clock::time_point condition_current_at_ = Clock::now();
  Time alerts_checked_through_{};
  Clock::time_point refresh_not_before_{};
  Worker worker_;
};

}  // namespace tally
