// Two batches of output: the caller fills one while another thread writes the other. Batches are written one at a time and in
// order, so the output does not depend on timing.
//
// Declare it after the members that `write` uses, because its destructor waits for the thread.
#pragma once

#include <condition_variable>
#include <exception>
#include <functional>
#include <mutex>
#include <thread>
#include <utility>

namespace tally::backtest {

template <class Batch>
class DoubleBuffer {
 public:
  // `write` must leave the batch empty.
  explicit DoubleBuffer(std::function<void(Batch&)> write) : write_(std::move(write)) {}
  DoubleBuffer(const DoubleBuffer&) = delete;
  DoubleBuffer& operator=(const DoubleBuffer&) = delete;

  Batch& filling() { return filling_; }

  // Starts writing the filled batch. Rethrows any exception from the previous write.
  void submit() {
    wait();
    std::swap(filling_, writing_);
    // One thread serves all batches. A new thread often starts on the caller's core, and has a cold allocator cache.
    if (!thread_.joinable()) thread_ = std::jthread([this](const std::stop_token& stop) { serve(stop); });
    set_busy(true);
  }

  // Returns when everything is written.
  void drain() {
    wait();
    write_(filling_);
  }

 private:
  void set_busy(bool busy) {
    {
      const std::lock_guard lock(mutex_);
      busy_ = busy;
    }
    changed_.notify_all();
  }

  // Waits until busy_ equals `busy`. Returns false if a stop is requested first.
  bool await_busy(bool busy, const std::stop_token& stop = {}) {
    std::unique_lock lock(mutex_);
    return changed_.wait(lock, stop, [&] { return busy_ == busy; });
  }

  void wait() {
    await_busy(false);
    if (failure_) std::rethrow_exception(std::exchange(failure_, nullptr));
  }

  void serve(const std::stop_token& stop) {
    while (await_busy(true, stop)) {
      try {
        write_(writing_);
      } catch (...) {
        failure_ = std::current_exception();
      }
      set_busy(false);
    }
  }

  const std::function<void(Batch&)> write_;
  Batch filling_;
  Batch writing_;
  std::exception_ptr failure_;
  std::mutex mutex_;
  std::condition_variable_any changed_;
  bool busy_ = false;  // while true, the writer thread owns writing_ and failure_
  std::jthread thread_;
};

}  // namespace tally::backtest
