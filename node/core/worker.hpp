// A supervised background activity: a detached actor with a name, a mailbox, a timer and a heartbeat. Internal.
//
// Steps and tasks run one at a time on the worker's own thread, and may block. One that throws restarts the worker, and the step
// is tried again. Repeated failure or silence is a problem in the node's status, with one alert, until the worker recovers.
// Every started worker of the process is listed by worker_statuses(), so an owner needs no wiring.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <stop_token>
#include <string>
#include <vector>

namespace tally {

struct WorkerOptions {
  std::string name;       // such as "closing-marks" or "strategy/trend"
  std::string account{};  // empty: it serves the whole node
  // Runs at the start, after wake(), and when the timer is due. Optional.
  std::function<void()> step{};
  // The timer also follows a forward jump of the node's clock. Zero: no timer, and no cost while idle.
  std::chrono::milliseconds interval{0};
  // Discards the state that an exception may have left inconsistent. Runs before the next step or task. Optional.
  std::function<void()> restart{};
  // The worker is silent if a step or task runs this long without beat(). Time in which the process is suspended does not count.
  std::chrono::milliseconds silence_limit{30'000};
  // The impact of a failure, as a clause for the alert, such as "daily fees are not charged".
  std::string consequence{};
  bool critical = false;  // whether trading depends on it
};

// All methods are thread-safe. Declare a worker after the members that it uses, so that it stops first.
class Worker {
 public:
  Worker();
  explicit Worker(WorkerOptions options) : Worker() { start(std::move(options)); }
  ~Worker() { stop(); }
  Worker(const Worker&) = delete;
  Worker& operator=(const Worker&) = delete;

  // Call it at most once. Tasks that were posted earlier run now. Does nothing after a stop.
  void start(WorkerOptions options);
  void request_stop();
  // Waits for the running step or task, and drops the queued ones. Do not call it on the worker's own thread. A thread cannot be
  // killed, so if it stays silent, tallyd restarts or exits instead of waiting forever (worker_supervision.hpp).
  void stop();
  bool stopping() const;
  std::stop_token stop_token() const;

  // These never block, and may be called under any lock.
  void wake();                                      // requests that arrive before the step begins count as one
  void wake_after(std::chrono::nanoseconds delay);  // the earliest request counts, and the next step cancels it
  void post(std::function<void()> task);            // tasks run in order; one that throws is not retried
  void beat();                                      // reports progress within a long step
  std::function<void()> waker() const;              // calls wake(), and may outlive the worker

  // Wakes the worker, and waits for the end of a step that begins after this call. False after a timeout or a stop, and at once
  // if the worker is silent or failing.
  bool flush(std::chrono::milliseconds timeout);

  struct Body;

 private:
  const std::shared_ptr<Body> body_;
};

// A value that a worker replaces as a whole. Readers never wait for the worker.
template <class T>
class Published {
 public:
  std::shared_ptr<const T> get() const {
    const std::lock_guard lock(mutex_);
    return value_;
  }
  void set(T value) {
    std::shared_ptr<const T> next = std::make_shared<const T>(std::move(value));
    const std::lock_guard lock(mutex_);
    value_.swap(next);
  }

 private:
  mutable std::mutex mutex_;
  std::shared_ptr<const T> value_ = std::make_shared<const T>();
};

}  // namespace tally
