// How much of the best Sharpe ratio of many tries is the choosing: Bailey and Lopez de Prado, "The Deflated Sharpe Ratio" (2014).
// Sharpe ratios here are those of one day, not of a year.
#pragma once

#include <cstdint>

namespace tally::statistics {

// The highest that is to be expected of so many tries without any skill, whose Sharpe ratios deviate by `deviation`:
//   deviation x ((1 - g) Q(1 - 1/tries) + g Q(1 - 1/(e tries))), Q the normal quantile, g = 0.5772... (Euler)
// Zero of one try.
double sharpe_of_luck(double deviation, std::uint64_t tries);

struct SharpeRecord {
  double sharpe = 0;
  std::uint64_t days = 0;
  double skewness = 0;
  double excess_kurtosis = 0;
};

// The probability that the true ratio lies above `luck`:
//   P((sharpe - luck) sqrt(days - 1) / sqrt(1 - skewness sharpe + (excess_kurtosis + 2) / 4 sharpe^2)), P the normal distribution
// NaN where the record has no Sharpe ratio or is shorter than two days.
double deflated_sharpe(const SharpeRecord& record, double luck);

// x with P(x) = p, 0 < p < 1.
double normal_quantile(double p);

}  // namespace tally::statistics
