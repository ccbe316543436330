// The warning that a position stays open beyond its stop distance.
//
// The subscription notes the crossing before its source has seen that price, and a stop-loss may be about to exit. So the warning
// waits until the source's strategy has evaluated the price. Any other source gets a minute. Each position gets one warning, also
// across restarts.
#pragma once

#include <chrono>

#include "node/core/market_view.hpp"
#include "node/operations/status_fold.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

struct HealthObservations;

// A position that has crossed its stop distance, and that its source still wants.
struct CrossedPosition {
  SubscriptionId subscription{};
  Time crossed_at{};
  SignalSourceId source{};
  ProductId product{};
  Quantity quantity{};
  Multiplier multiplier = 1;
  Money value_at_stop{};  // signed
  Time converted_at{};    // a price up to this time is in other shares
};

std::vector<CrossedPosition> crossed_positions(ShardReading& reading, const StopCrossings& crossings);

class StopDistanceWatch {
 public:
  using Clock = std::chrono::steady_clock;
  // From the source's turn until its exit is in the journal.
  static constexpr std::chrono::seconds exit_delay{5};

  // Returns the warnings that are due. `read_at` is the last time at which `seen.account` was known to be current.
  std::vector<AlertTriggered> check(const HealthObservations& seen, Clock::time_point now, Clock::time_point read_at);

 private:
  struct Breach {
    Time since{};  // of the first price
    std::optional<Clock::time_point> turn_at{};
    bool warned = false;
  };

  std::map<std::pair<SubscriptionId, Time>, Breach> breaches_;
};

}  // namespace tally
