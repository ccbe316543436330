// Sequences each bar of an account on a simulated venue in the same order as a backtest (actors/host/backtest/engine.hpp).
//
//   advance_to_bars()  Advances a bar-driven clock towards the close. It stops at each deadline, at the end of a strategy's week
//                      or month, and at the open if a subscription group or a cross needs its price.
//   begin_matching()   Defers prices, timers and strategies while the venue matches the bars and the fills are booked.
//   finish_step()      Fires the timers due at the close, publishes the closing prices, and then lets strategies signal. Splits
//                      and other corporate actions of this instant come last.
//
// An embedded venue and a venue process (step_follower.hpp) use the same calls. Only one thread at a time may make them.
#pragma once

#include <atomic>
#include <condition_variable>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <span>

#include "actors/host/live/node.hpp"

namespace tally {

class TimeSteps {
 public:
  struct Ports {
    std::function<void()> settle_strategies;
    std::function<void(const BarObserved&)> set_price;  // sets the price for later inputs, without notifying any entity
    std::function<std::optional<Time>()> next_period_end;
    std::function<void(Time)> close_periods;
    bool fills_at_open = false;  // by the venue's fill model
  };

  TimeSteps(Node& node, Symbol account, Ports ports) : node_(node), account_(account), ports_(std::move(ports)) {}

  // All `bars` have the same close time. If a time is returned, the venue must first trade at their open at that time. Then call
  // advance_to_bars() again.
  std::optional<Time> advance_to_bars(std::span<const BarObserved> bars);
  void begin_matching(std::span<const BarObserved> bars);
  void finish_step();  // does nothing if no step is under way

  // ---- thread-safe
  // Passes prices to the entities that watch them: at once, or at the close if a step is under way.
  void publish(std::vector<MarkCaptured> marks);
  bool postpones(const Deadline& deadline) const;  // implements ShardOptions::postpones
  bool crosses_at_open() const { return moves_clock_ && ports_.fills_at_open; }
  void await_close();                // waits up to ten seconds for the current step to close
  void stop() { stopping_ = true; }  // ends every wait

 private:
  // `opening` and `matching` last while the venue's fills arrive.
  enum class Phase : std::uint8_t { idle, opening, open, matching, closing };

  std::optional<Time> advance_through_deadlines(Time close_time, std::span<const BarObserved> unopened_bars);
  std::optional<Time> period_end_before(std::span<const BarObserved> bars) const;
  void close_periods(Time end);
  bool waits_for_open(const Deadline& deadline) const;
  void release_corporate_actions();
  void set_phase(Phase phase);
  void fire_due_deadlines();
  void settle();

  Node& node_;
  const Symbol account_;
  const Ports ports_;
  std::atomic<bool> stopping_{false};
  std::atomic<Phase> phase_{Phase::idle};
  std::atomic<bool> moves_clock_{false};  // set once advance_to_bars() drives the clock
  std::atomic<std::int64_t> actions_deferred_at_{INT64_MIN};
  mutable std::atomic<bool> has_deferred_action_{false};
  mutable std::mutex mutex_;
  std::condition_variable closed_;
  std::map<ProductId, MarkCaptured> held_marks_;
  std::map<ProductId, Time> matched_through_;
  std::set<ProductId> open_products_;  // of the step that was opened last
};

}  // namespace tally
