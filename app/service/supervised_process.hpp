// One child process of tallyd. A thread of its own starts it, restarts it with a back-off if it ends or its heartbeat stops, and
// replaces or stops it on request. At most one instance runs at a time, and none outlives tallyd.
#pragma once

#include <chrono>
#include <condition_variable>
#include <filesystem>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "app/service/heartbeat.hpp"
#include "node/core/wakeup.hpp"

namespace tally {

struct ProcessPlan {
  std::vector<std::string> arguments{};   // command-line arguments for `tally`
  std::string inputs{};                   // a digest of the files that it reads at its start
  std::filesystem::path directory{};      // the working directory; empty to inherit tallyd's
  bool gets_sigterm_if_orphaned = false;  // it gets SIGTERM instead of SIGKILL if tallyd dies
  bool operator==(const ProcessPlan&) const = default;
};

class SupervisedProcess {
 public:
  struct Status {
    int pid = 0;  // 0 unless it is running
    std::uint64_t restarts = 0;
    int failures = 0;  // in a row, under the current plan; reset once it has run for a while
    std::string last_failure{};
    bool planned = false;
    std::vector<WorkerHealth> workers{};  // as of its last heartbeat
    bool is_silent = false;               // its heartbeat is overdue, or it has just been killed for that

    bool is_failing() const { return failures >= 3; }
  };

  // Its output goes to `log`, which is rotated, or to tallyd's own streams if that is empty. `before_start` may throw.
  SupervisedProcess(std::string name, std::filesystem::path log, std::function<void()> before_start = {});
  ~SupervisedProcess();
  SupervisedProcess(const SupervisedProcess&) = delete;
  SupervisedProcess& operator=(const SupervisedProcess&) = delete;

  // These return at once. A different plan restarts the process, and nullopt stops it.
  void plan(const std::optional<ProcessPlan>& plan);
  void kill_unresponsive(int pid);
  Status status() const;

  // Returns when no process of an earlier plan is running.
  void wait_for_old_process_exit();

 private:
  void supervise();
  std::string run(const ProcessPlan& plan);
  void mark_as_hung();
  bool update_status_and_continue(int pid, std::chrono::steady_clock::time_point started_at, const HeartbeatReceiver& heartbeat);

  const std::string name_;
  const std::filesystem::path log_;
  const std::function<void()> before_start_;
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  Wakeup wakeup_;  // wakes the supervising thread while the process runs
  std::optional<ProcessPlan> plan_;
  bool plan_changed_ = false;  // the thread has not adopted plan_ yet
  bool unresponsive_ = false;
  bool shutting_down_ = false;
  std::chrono::steady_clock::time_point silence_reported_until_;
  Status status_;
  std::thread thread_;  // started by the first plan
};

}  // namespace tally
