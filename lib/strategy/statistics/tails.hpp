// What the worst days of a record were like, and how far its days are from a bell curve. Signs are those of returns: a loss is
// below zero. NaN where there is no day, or where all days are equal.
#pragma once

#include <limits>
#include <span>

namespace tally::statistics {

struct Tails {
  static constexpr double none = std::numeric_limits<double>::quiet_NaN();
  double best = none;
  double worst = none;
  double value_at_risk = none;       // the mildest of the worst twentieth of days, rounded up to whole days
  double expected_shortfall = none;  // the mean of that twentieth
  double skewness = none;            // m3 / m2^1.5, m the central moments
  double excess_kurtosis = none;     // m4 / m2^2 - 3
};

Tails tails_of(std::span<const double> returns);
// Only the skewness and the kurtosis, which need no sorting.
Tails moments_of(std::span<const double> returns);

}  // namespace tally::statistics
