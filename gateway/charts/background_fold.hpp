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
  void with(Update update, const std::function<void(bool stale)>& read);
  bool running() const { return running_; }

 private:
  using Clock = std::chrono::steady_clock;

  bool finish(Clock::time_point deadline);

  std::timed_mutex turn_;
  std::atomic<bool> cancelled_{false};
  std::atomic<bool> running_{false};
  bool loaded_ = false;
  Clock::time_point finished_at_;
  std::future<void> job_;
};

}  // namespace tally
