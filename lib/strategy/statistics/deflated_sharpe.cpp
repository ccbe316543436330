// The deflated Sharpe ratio (Bailey and Lopez de Prado, 2014), which corrects the best of many trials for selection bias.
// sharpe_of_luck() is its benchmark: the expected maximum Sharpe ratio of trials without skill.
#include "strategy/statistics/deflated_sharpe.hpp"

#include <cmath>
#include <limits>
#include <numbers>

namespace tally::statistics {
namespace {

double standard_normal_cdf(double x) { return std::erfc(-x / std::numbers::sqrt2) / 2; }

}  // namespace

double normal_quantile(double p) {
  double low = -40, high = 40;
  double middle = 0;
  while (low < middle && middle < high) {
    (standard_normal_cdf(middle) < p ? low : high) = middle;
    middle = low + (high - low) / 2;
  }
  return high;
}

double sharpe_of_luck(double deviation, std::uint64_t trials) {
  if (trials < 2) return 0;
  const double n = static_cast<double>(trials), g = std::numbers::egamma;
  return deviation * ((1 - g) * normal_quantile(1 - 1 / n) + g * normal_quantile(1 - 1 / (std::numbers::e * n)));
}

double deflated_sharpe(const SharpeRecord& record, double luck) {
  if (record.days < 2) return std::numeric_limits<double>::quiet_NaN();
  const double s = record.sharpe;
  const double spread = 1 - record.skewness * s + (record.excess_kurtosis + 2) / 4 * s * s;
  return standard_normal_cdf((s - luck) * std::sqrt(static_cast<double>(record.days - 1)) / std::sqrt(spread));
}

}  // namespace tally::statistics
