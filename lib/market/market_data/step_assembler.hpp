// Groups bars into time steps. A step holds the bars of all products that close at the same time. The caller supplies the clock.
//
// As in a backtest, a step exists if any product has a bar, and a missing bar is never filled in. Steps are released in time
// order, with their bars in product order. A step is complete when each product has a bar of that time or later, or was skipped
// with pass(). A bar that arrives after its step was released forms a step of its own, without waiting.
#pragma once

#include <map>
#include <span>
#include <vector>

#include "messages/market.hpp"

namespace tally::bars {

using TimeStep = std::vector<BarObserved>;

// How long after its close a step of bars of this length waits for a late product.
std::int64_t default_step_wait_ns(std::int64_t bar_length_ns);

class StepAssembler {
 public:
  static constexpr std::size_t waiting_bars_max = 1'000'000;  // beyond this, the oldest step counts as complete
  static constexpr std::int64_t grace_ns = 5 * ns_per_s;

  struct OpenStep {
    Time closed_at{};
    // The wait ends `wait_ns` after the close. If all bars are delayed, it lasts up to grace_ns after the latest arrival.
    Time deadline{};
  };

  StepAssembler(std::span<const ProductId> products, std::int64_t wait_ns);

  // Ignores a bar that is not newer than its product's last one. Throws std::out_of_range for an unknown product.
  void add(const BarObserved& bar, Time now);
  // Steps up to `time` no longer wait for the product.
  void pass(ProductId product, Time time);

  std::optional<OpenStep> oldest() const;
  bool awaits(ProductId product) const;  // whether the oldest step is waiting for this product
  bool is_complete() const;              // false if there is no step
  TimeStep pop();                        // the oldest step, complete or not

  std::size_t waiting_bars() const { return waiting_bars_; }
  Time closed_through() const { return closed_through_; }  // close time of the newest released step

 private:
  struct Series {
    std::size_t rank = 0;
    Time newest{INT64_MIN};
    Time passed{INT64_MIN};
  };
  struct Waiting {
    TimeStep bars{};
    Time last_arrival{};
  };

  std::int64_t wait_ns_;
  std::map<ProductId, Series> series_;
  std::map<Time, Waiting> steps_;
  std::size_t waiting_bars_ = 0;
  Time closed_through_{INT64_MIN};
};

// Groups a complete set of bars, given in any order. Products are ordered by their first appearance.
std::vector<TimeStep> time_steps_of(std::vector<BarObserved> bars);

}  // namespace tally::bars
