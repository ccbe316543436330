// Runs the updates of a state that is built from the journal on demand, and serializes access to it. The first update can take
// minutes, so it runs on its own thread and outlasts the request that started it. Requests wait briefly, and then get TryAgain.
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <future>
#include <mutex>

namespace tally {

class BackgroundUpdater {
 public:
  using Update = std::function<void(const std::atomic<bool>& cancelled)>;

  // Waits for the running update, so declare it after the state that it guards.
  ~BackgroundUpdater() { cancelled_ = true; }

  // Runs `update` and then `read`, excluding all other updates and reads. `update` must own its captures. If it fails after an
  // earlier success, `read` is called with `stale` set. Thread-safe.
  // If `may_wait` is false, the call blocks only briefly and may read a slightly old state, so the caller must poll.
  void with(Update update, const std::function<void(bool stale)>& read, bool may_wait = true);
  bool running() const { return running_; }

 private:
  using Clock = std::chrono::steady_clock;

  bool await_update(Clock::time_point deadline);

  std::timed_mutex mutex_;
  std::atomic<bool> cancelled_{false};
  std::atomic<bool> running_{false};
  bool loaded_ = false;
  bool stale_ = false;
  // False if a poll started the job. Its result is then too old for a waiting caller, who must see their own writes.
  bool job_was_awaited_ = false;
  Clock::time_point finished_at_, served_at_;
  std::future<void> job_;
};

}  // namespace tally
