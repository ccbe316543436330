// Guard of a state that is folded from the journal on demand. The first fold can take minutes, so it runs on its own thread and
// outlasts the request that started it. Requests wait briefly, and then get TryAgain.
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <future>
#include <mutex>

namespace tally {

class BackgroundFold {
 public:
  using Update = std::function<void(const std::atomic<bool>& cancelled)>;

  // Waits for the running update, so declare it after the state that it guards.
  ~BackgroundFold() { cancelled_ = true; }

  // Runs `update`, and then `read`. Neither overlaps with any other. `update` must own its arguments. If it fails after an
  // earlier success, `read` is told that the state is stale. Any thread.
  // Without `may_wait`, it hardly blocks, and may read a state that is a moment old. Such a caller must therefore poll.
  void with(Update update, const std::function<void(bool stale)>& read, bool may_wait = true);
  bool running() const { return running_; }

 private:
  using Clock = std::chrono::steady_clock;

  bool finish(Clock::time_point deadline);

  std::timed_mutex turn_;
  std::atomic<bool> cancelled_{false};
  std::atomic<bool> running_{false};
  bool loaded_ = false;
  bool stale_ = false;
  bool job_was_awaited_ = false;  // the update of a poll is too old for a request, which must see its own commands
  Clock::time_point finished_at_, served_at_;
  std::future<void> job_;
};

}  // namespace tally
