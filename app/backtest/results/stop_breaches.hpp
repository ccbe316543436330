// Positions whose price moved against them by more than their stop_loss_ratio. The ratio only sizes a position and places no stop
// order, so such a position lost more than its risk fraction.
#pragma once

#include <optional>
#include <string>

#include "app/backtest/results/round_trips.hpp"

namespace tally::backtest {

struct StopBreaches {
  std::uint64_t positions = 0;  // all positions with a stop ratio, including open ones
  std::uint64_t breached = 0;
  std::uint64_t still_open = 0;     // breached positions that are still open
  std::uint64_t closed_beyond = 0;  // positions closed with a loss larger than the stop ratio
  double excess_sum = 0;            // the sum of the adverse moves beyond the stop ratios
  std::optional<RoundTrip> worst;   // the position with the largest excess
  bool worst_is_open = false;

  void add(const RoundTrip& trip, bool open);
  double mean_excess() const { return breached == 0 ? 0 : excess_sum / static_cast<double>(breached); }
};

bool is_beyond_stop(const RoundTrip& trip);

// Describes the breaches for the summary and the report. Requires at least one breach.
std::string text_of(const StopBreaches& breaches);

}  // namespace tally::backtest
