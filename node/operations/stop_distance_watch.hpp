// Warns when a position stays open beyond its stop distance.
//
// A subscription records the crossing before its signal source has seen that price, and the source's stop-loss may be about to
// exit. The warning therefore waits until the strategy has evaluated the price, or for one minute with any other source. Each
// position gets one warning, even across restarts.
#pragma once

#include <chrono>

#include "node/core/market_view.hpp"
#include "node/operations/status_fold.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

struct HealthObservations;

// A position that has crossed its stop distance, and for which the source has sent no exit.
struct CrossedPosition {
  SubscriptionId subscription{};
  Time crossed_at{};
  SignalSourceId source{};
  ProductId product{};
  Quantity quantity{};
  Multiplier multiplier = 1;
  Money value_at_stop{};  // signed
  Time converted_at{};    // time of the last share conversion, such as a split. Prices up to then are not comparable
};

std::vector<CrossedPosition> crossed_positions(ShardReading& reading, const StopCrossings& crossings);

class StopDistanceWatch {
 public:
  using Clock = std::chrono::steady_clock;
  // The time allowed for the source's exit to reach the journal after the source has seen the price.
  static constexpr std::chrono::seconds exit_delay{5};

  // Returns the warnings that are due. `read_at` is the last time at which `observed.account` was known to be current.
  std::vector<AlertTriggered> check(const HealthObservations& observed, Clock::time_point now, Clock::time_point read_at);

 private:
  struct Breach {
    Time since{};  // time of the first price beyond the stop
    std::optional<Clock::time_point> source_saw_at{};
    bool warned = false;
  };

  std::map<std::pair<SubscriptionId, Time>, Breach> breaches_;
};

}  // namespace tally
