// The time steps of an account on a simulated venue, in a backtest's order (actors/host/backtest/engine.hpp).
//
//   approach()   a clock of bars stops at each deadline and each end of a strategy's week or month before the close, and at
//                the open if a group wants that
//   hold()       the venue matches the bars, and the fills are booked. Prices, timers and strategies wait
//   close()      the timers of the close are taken, then the closing prices, and then strategies may signal. Splits and other
//                facts of this instant come last
//
// An embedded venue and a venue process (step_follower.hpp) use the same calls. One thread at a time makes them.
#pragma once

#include <atomic>
#include <condition_variable>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <span>

#include "actors/host/live/node.hpp"

namespace tally {

class TimeSteps {
 public:
  struct Ports {
    std::function<void()> settle_strategies;
    std::function<void(const BarObserved&)> set_price;  // for later inputs, without notifying an entity
    std::function<std::optional<Time>()> next_period_end;
    std::function<void(Time)> close_periods;
  };

  TimeSteps(Node& node, Symbol account, Ports ports) : node_(node), account_(account), ports_(std::move(ports)) {}

  // `bars` close together. Returns a time if the venue is to open them then; call it again afterwards.
  std::optional<Time> approach(std::span<const BarObserved> bars);
  void hold(std::span<const BarObserved> bars);
  void close();  // does nothing if no step is under way

  // ---- from any thread
  // Passes prices to the entities that watch them: at once, or at the close if a step is under way.
  void publish(std::vector<MarkCaptured> marks);
  bool postpones(const Deadline& deadline) const;  // ShardOptions::postpones
  void await_close();                              // for a few seconds at most
  void stop() { stopping_ = true; }                // ends every wait

 private:
  // `opening` and `matching` last while the venue's fills arrive.
  enum class Phase : std::uint8_t { idle, opening, open, matching, closing };

  std::optional<Time> take_deadlines(Time close_time, std::span<const BarObserved> to_open);
  std::optional<Time> period_end_before(std::span<const BarObserved> bars) const;
  void close_periods(Time end);
  void release_facts();
  void enter(Phase phase);
  void take_due_deadlines();
  void settle();

  Node& node_;
  const Symbol account_;
  const Ports ports_;
  std::atomic<bool> stopping_{false};
  std::atomic<Phase> phase_{Phase::idle};
  std::atomic<bool> moves_clock_{false};  // approach() has done so
  std::atomic<std::int64_t> facts_held_at_{INT64_MIN};
  mutable std::atomic<bool> holds_fact_{false};
  mutable std::mutex mutex_;
  std::condition_variable closed_;
  std::map<ProductId, MarkCaptured> held_marks_;
  std::map<ProductId, Time> matched_through_;
};

}  // namespace tally
