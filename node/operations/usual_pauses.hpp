// Regular market closures (nights and weekends), inferred from past bars if the broker reports no trading hours.
//
// A pause after a bar counts as usual up to the shorter of the same pauses in the two previous weeks. A single holiday or outage
// therefore cannot mask a stalled feed. Only the status report uses the result. No order or price depends on it.
#pragma once

#include <chrono>
#include <deque>

#include "node/operations/health_assessment.hpp"
#include "node/venue/bar_tape.hpp"

namespace tally {

class RecurringClosures {
 public:
  // Returns the current usual pause of each product that has no trading hours and whose next bar is late. Starts no further venue
  // requests after about a second.
  std::map<ProductId, MarketClosure> current_closures(BarTape& tape, const HealthObservations& observed);
  // Returns the products with a waiting order whose market has trading sessions that their daily or longer bars do not show. Such
  // a market is recognized by its weekend gap.
  std::set<ProductId> with_hidden_sessions(BarTape& tape, const HealthObservations& observed);

 private:
  using Deadline = std::chrono::steady_clock::time_point;

  struct BarSpan {  // a span of contiguous bars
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
  bool load_bar_spans(BarTape& tape, Deadline deadline);  // returns true at the end of the recorded bars
  std::optional<Time> first_recorded_open(ProductId product, Time from) const;

  std::map<ProductId, Pause> pauses_;
  std::map<ProductId, Pause> weekends_;
  std::map<ProductId, std::deque<BarSpan>> bar_spans_;  // covers the last three weeks
  std::uint64_t generation_ = 0;
  Offset read_through_ = 0;
};

}  // namespace tally
