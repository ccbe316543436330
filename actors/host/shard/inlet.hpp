// The one queue that refuses: outside inputs on their way into a shard.
//
// What is never refused (messages/never_refused.hpp) has room of its own, bounded by what the account has in flight. Venue reports
// go first; everything else keeps its order, so that a flat never overtakes the opening it follows.
#pragma once

#include <deque>
#include <optional>
#include <utility>

#include "messages/never_refused.hpp"

namespace tally {

template <class Input>  // has `Message message` as its first and deciding message
class Inlet {
 public:
  explicit Inlet(std::size_t capacity) : capacity_(capacity) {}

  // False: full, and the caller must say so to the sender.
  bool offer(Input input) {
    if (!never_refused(input.message) && waiting_.size() >= capacity_) return false;
    auto& queue = from_venue(input.message) ? reports_ : waiting_;
    queue.push_back(std::move(input));
    return true;
  }

  // The input that next() would return, or null.
  const Input* peek() const { return !reports_.empty() ? &reports_.front() : !waiting_.empty() ? &waiting_.front() : nullptr; }

  std::optional<Input> next(bool with_reports = true) {
    auto& queue = with_reports && !reports_.empty() ? reports_ : waiting_;
    if (queue.empty()) return std::nullopt;
    std::optional<Input> input(std::move(queue.front()));
    queue.pop_front();
    return input;
  }

  std::size_t size() const { return waiting_.size() + reports_.size(); }
  std::size_t capacity() const { return capacity_; }

 private:
  std::size_t capacity_;
  std::deque<Input> waiting_;
  std::deque<Input> reports_;
};

}  // namespace tally
