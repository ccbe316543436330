// Correction of the best Sharpe ratio of many trials for selection bias: Bailey and Lopez de Prado, "The Deflated Sharpe Ratio"
// (2014). All Sharpe ratios here are daily, not annualized.
#pragma once

#include <cstdint>

namespace tally::statistics {

// The expected maximum Sharpe ratio of `trials` trials without skill, whose ratios have the standard deviation `deviation`:
//   deviation x ((1 - g) Q(1 - 1/trials) + g Q(1 - 1/(e trials))), Q the normal quantile, g = 0.5772... (Euler)
// Returns zero for a single trial.
double sharpe_of_luck(double deviation, std::uint64_t trials);

struct SharpeRecord {
  double sharpe = 0;
  std::uint64_t days = 0;
  double skewness = 0;
  double excess_kurtosis = 0;
};

// The probability that the true Sharpe ratio exceeds the benchmark `luck`:
//   P((sharpe - luck) sqrt(days - 1) / sqrt(1 - skewness sharpe + (excess_kurtosis + 2) / 4 sharpe^2)), P the normal distribution
// Returns NaN if the track record has no Sharpe ratio or is shorter than two days.
double deflated_sharpe(const SharpeRecord& record, double luck);

// The inverse of the standard normal CDF, for 0 < p < 1.
double normal_quantile(double p);

}  // namespace tally::statistics
