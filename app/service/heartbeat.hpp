// Heartbeats between processes: from a child to tallyd, and from tallyd to systemd.
#pragma once

#include <array>

#include "node/core/health.hpp"
#include "node/core/worker.hpp"

namespace tally {

// If tallyd started this process, reports the states of its workers until the result is destroyed. Call it before any thread
// starts.
[[nodiscard]] std::unique_ptr<Worker> start_child_heartbeat();

// If the systemd unit has a watchdog, resets it for as long as no worker that trading depends on is silent. Without one,
// such a worker is escalated after two minutes (escalation.hpp).
[[nodiscard]] std::unique_ptr<Worker> start_watchdog();

// tallyd's end of one child's heartbeat.
class HeartbeatReceiver {
 public:
  static constexpr int child_descriptor = 3;
  static constexpr std::chrono::seconds check_interval{3};  // the longest pause between two calls of receive()

  HeartbeatReceiver();  // throws std::system_error
  ~HeartbeatReceiver();
  HeartbeatReceiver(const HeartbeatReceiver&) = delete;
  HeartbeatReceiver& operator=(const HeartbeatReceiver&) = delete;

  static std::vector<std::string> child_environment();
  bool attach() const;  // in the child, before it executes
  void release_child_end();

  // Becomes readable with a heartbeat or the child's exit, and is negative after that.
  int descriptor() const { return ends_[0]; }
  // Never waits. Returns why the child must be restarted, or an empty string.
  std::string receive();
  bool is_overdue() const { return silence_ >= 3 * check_interval; }
  const std::vector<WorkerHealth>& workers() const { return workers_; }

 private:
  std::array<int, 2> ends_{-1, -1};
  std::string last_report_;
  std::vector<WorkerHealth> workers_;
  std::chrono::steady_clock::time_point checked_at_ = std::chrono::steady_clock::now();
  std::chrono::nanoseconds silence_{};
};

}  // namespace tally
