// Two batches of output: the caller fills one while another thread writes the other. Batches are written one at a time and in
// order, so the output does not depend on timing.
//
// Declare it after the members that `write` uses, because its destructor waits for the thread.
#pragma once

#include <functional>
#include <future>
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

  // Starts to write the filled batch. Throws what the previous write threw.
  void submit() {
    wait();
    std::swap(filling_, writing_);
    thread_ = std::async(std::launch::async, [this] { write_(writing_); });
  }

  // Returns when everything is written.
  void drain() {
    wait();
    write_(filling_);
  }

 private:
  void wait() {
    if (thread_.valid()) thread_.get();
  }

  const std::function<void(Batch&)> write_;
  Batch filling_;
  Batch writing_;
  std::future<void> thread_;
};

}  // namespace tally::backtest
