// The nights and weekends of markets whose broker reports no hours, inferred from past bars.
//
// A pause after a bar is usual for as long as it lasted in both of the two previous weeks. One holiday or outage therefore hides
// no stall. The result serves only the status. No order or price depends on it.
#pragma once

#include <chrono>
#include <deque>

#include "node/operations/health_assessment.hpp"
#include "node/venue/bar_tape.hpp"

namespace tally {

class UsualPauses {
 public:
  // For each product without hours whose next bar is late. It starts requests to the venue for about a second at most.
  std::map<ProductId, MarketClosure> under_way(BarTape& tape, const HealthObservations& seen);
  // The products with a waiting order whose sessions are hidden in daily or longer bars. Only their weekends show that they
  // close.
  std::set<ProductId> with_hidden_sessions(BarTape& tape, const HealthObservations& seen);

 private:
  using Deadline = std::chrono::steady_clock::time_point;

  struct Run {  // of adjoining bars
    Time from{};
    Time to{};
  };
  struct Pause {
    Time from{};
    Time until{};
    Time valid_until{};
  };

  // The time at which the bar after `last` should open. That is the close of `last` unless a pause is known to follow. No request
  // to the venue starts after `deadline`, and a later call continues the work. `pause` caches the result.
  Time next_open(BarTape& tape, ProductId product, const LastBar& last, Time now, Deadline deadline, Pause& pause);
  bool read_runs(BarTape& tape, Deadline deadline);  // returns whether it has reached the end
  std::optional<Time> first_recorded_open(ProductId product, Time from) const;

  std::map<ProductId, Pause> pauses_;
  std::map<ProductId, Pause> weekends_;
  std::map<ProductId, std::deque<Run>> runs_;  // of the last three weeks
  std::uint64_t generation_ = 0;
  Offset read_ = 0;
};

}  // namespace tally
