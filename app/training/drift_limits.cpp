// Per-feature limits for the drift check of a live model, derived from how much each feature varied within the training data.
#include "app/training/drift_limits.hpp"

#include <algorithm>

#include "strategy/advice/drift.hpp"
#include "strategy/statistics/sum.hpp"

namespace tally::training {
namespace {

// A safety factor. A live model is checked on many more windows than its training data holds, and the deciles were fitted in
// sample.
constexpr double drift_limit_margin = 5;

// The population stability index (PSI) of one column in each window of `length` samples. Windows start `step` samples apart.
std::vector<double> psi_of_windows(const advice::Drift& drift, const Matrix& samples, std::size_t column, std::size_t length,
                                   std::size_t step) {
  std::vector<double> values;
  for (std::size_t begin = 0; begin + length <= samples.rows(); begin += step) {
    advice::Drift::Totals counts{};
    for (std::size_t i = begin; i < begin + length; ++i) ++counts[drift.tenth_of(column, samples.row(i)[column])];
    values.push_back(drift.psi_of(column, counts));
  }
  return values;
}

}  // namespace

std::size_t drift_sample_stride(std::span<const AnchorBar> bars) {
  std::size_t days = 0;
  for (std::size_t i = 0; i < bars.size(); ++i)
    if (i == 0 || (bars[i].closed_at - 1) / ns_per_day != (bars[i - 1].closed_at - 1) / ns_per_day) ++days;
  if (days == 0) return 1;
  return std::max<std::size_t>(1, bars.size() * advice::Drift::days_min / days / advice::Drift::rows_min);
}

std::vector<std::array<float, 9>> deciles_of(const Matrix& samples) {
  std::vector<std::array<float, 9>> deciles(samples.columns);
  const std::size_t rows = samples.rows();
  std::vector<float> values(rows);
  for (std::size_t column = 0; column < deciles.size() && rows > 0; ++column) {
    for (std::size_t i = 0; i < rows; ++i) values[i] = samples.row(i)[column];
    std::sort(values.begin(), values.end());
    for (std::size_t k = 0; k < 9; ++k) deciles[column][k] = values[rows * (k + 1) / 10];
  }
  return deciles;
}

std::vector<float> drift_limits_of(const Matrix& samples, const std::vector<std::array<float, 9>>& deciles) {
  const advice::Drift drift(deciles);
  // Short training data gets shorter windows. Their PSI is higher, which errs towards keeping the model.
  const std::size_t window = std::min<std::size_t>(advice::Drift::rows_min, samples.rows() / 4);
  const std::size_t day = std::max<std::size_t>(1, window / advice::Drift::days_min);
  std::vector<float> limits(samples.columns, static_cast<float>(advice::Drift::psi_max));
  for (std::size_t column = 0; column < samples.columns && window > 0; ++column) {
    // A month holds only six independent windows, so their maximum can be low by luck. The mean over single days is steadier.
    const double highest = std::ranges::max(psi_of_windows(drift, samples, column, window, day));
    const double daily_mean = statistics::mean_of(psi_of_windows(drift, samples, column, day, day));
    limits[column] = std::max(limits[column], static_cast<float>(drift_limit_margin * std::max(highest, daily_mean)));
  }
  return limits;
}

}  // namespace tally::training
