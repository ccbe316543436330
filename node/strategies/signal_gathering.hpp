// The meeting of an account's strategy workers after a bar, so that the signals of one close in one product are netted.
//
// A worker that has signals first waits until the others that trade the same products have evaluated that bar. If several sources
// then signal in a product, its netting book awaits them all. A lone signal adds no journal entry, and a worker that misses its
// short timeout is not waited for until it is on time again. Thread-safe.
#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <map>
#include <mutex>
#include <set>

#include "messages/entry.hpp"

namespace tally {

class SignalGathering {
 public:
  using Senders = std::set<std::pair<ProductId, SignalSourceId>>;
  // Records SignalsAwaited without waiting, in order with the signals.
  using AwaitSignals = std::function<void(ProductId, bool are_complete)>;

  explicit SignalGathering(AwaitSignals await_signals) : await_signals_(std::move(await_signals)) {}

  // Returns the number of a worker that trades these products. Call it before any worker starts.
  std::size_t add_worker(std::set<ProductId> products);

  // The worker has evaluated the tape up to `offset`, and sends these signals until it drops the result. With `has_open_step`, it
  // lacks bars of the last close, so it may signal later.
  [[nodiscard]] std::shared_ptr<void> begin_sending(std::size_t worker, Offset offset, bool has_open_step, Senders senders);

 private:
  struct Participant {
    std::set<ProductId> products;
    std::optional<Offset> evaluated{};  // none while it starts
    bool is_late = false;
    Senders senders{};
  };

  void await_evaluations(const Participant& sender, Offset offset, std::unique_lock<std::mutex>& lock);
  std::map<ProductId, std::size_t> sender_counts() const;
  void end_sending(Participant& sender);

  const AwaitSignals await_signals_;
  std::mutex mutex_;
  std::condition_variable evaluated_;
  std::vector<Participant> workers_;
  std::set<ProductId> awaited_;
  Offset newest_ = 0;                                // that any worker has evaluated
  std::chrono::steady_clock::time_point newest_at_;  // when the first one had
};

}  // namespace tally
