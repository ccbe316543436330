// Tail risk and higher moments of daily returns. Losses are negative. All fields are NaN if there are no returns. Skewness and
// kurtosis are also NaN if all returns are equal.
#pragma once

#include <limits>
#include <span>

namespace tally::statistics {

struct Tails {
  static constexpr double none = std::numeric_limits<double>::quiet_NaN();
  double best = none;
  double worst = none;
  double value_at_risk = none;       // historical 95 % VaR: the best of the worst 5 % of days (count rounded up)
  double expected_shortfall = none;  // mean return of those worst days
  double skewness = none;            // m3 / m2^1.5, m the central moments
  double excess_kurtosis = none;     // m4 / m2^2 - 3
};

Tails tails_of(std::span<const double> returns);
// Only the skewness and the kurtosis, which need no sorting.
Tails moments_of(std::span<const double> returns);

}  // namespace tally::statistics
