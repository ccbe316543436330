// Heartbeats between processes: from a child to tallyd, and from tallyd to systemd.
#pragma once

#include <array>

#include "node/core/health.hpp"
#include "node/core/worker.hpp"

namespace tally {

// If tallyd started this process, reports the states of its workers until the result is destroyed. Call it before any thread
// starts.
[[nodiscard]] std::unique_ptr<Worker> start_child_heartbeat();

// Pings systemd's watchdog, if the unit has one, while all workers that trading depends on respond. Without a systemd watchdog, a
// hung worker is escalated after two minutes (escalation.hpp).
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
  bool attach() const;  // call in the child, between fork and exec
  void release_child_end();

  // The descriptor becomes readable on a heartbeat or when the child exits. It is -1 after the exit.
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
