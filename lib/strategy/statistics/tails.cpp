// Tail risk of daily returns: historical 95 % value at risk, expected shortfall, skewness and kurtosis.
#include "strategy/statistics/tails.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

#include "strategy/statistics/sum.hpp"

namespace tally::statistics {

Tails tails_of(std::span<const double> returns) {
  Tails tails = moments_of(returns);
  if (returns.empty()) return tails;
  std::vector<double> sorted(returns.begin(), returns.end());
  const std::size_t tail_size = (sorted.size() + 19) / 20;
  const auto tail_end = sorted.begin() + static_cast<std::ptrdiff_t>(tail_size);
  std::ranges::nth_element(sorted, tail_end - 1);
  std::sort(sorted.begin(), tail_end);
  tails.worst = sorted.front();
  tails.best = std::ranges::max(returns);
  tails.value_at_risk = sorted[tail_size - 1];
  tails.expected_shortfall = mean_of(std::span(sorted).first(tail_size));
  return tails;
}

Tails moments_of(std::span<const double> returns) {
  Tails tails;
  if (std::ranges::all_of(returns, [&](double r) { return r == returns.front(); })) return tails;
  const double mean = mean_of(returns), days = static_cast<double>(returns.size());
  Sum second;
  CompensatedSum<DoublePair> third_and_fourth;
  for (const double r : returns) {
    const double square = (r - mean) * (r - mean);
    second.add(square);
    third_and_fourth.add(square * DoublePair{r - mean, square});
  }
  const double variance = second.value() / days;
  tails.skewness = third_and_fourth.value()[0] / days / std::pow(variance, 1.5);
  tails.excess_kurtosis = third_and_fourth.value()[1] / days / (variance * variance) - 3;
  return tails;
}

}  // namespace tally::statistics
