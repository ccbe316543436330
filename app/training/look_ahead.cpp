// Detects look-ahead bias. Features are recomputed on truncated copies of the bars, and must give the same past values as on the
// whole series.
#include "app/training/look_ahead.hpp"

#include <algorithm>
#include <cmath>

namespace tally::training {
namespace {

// The length of the k-th truncated series. The cuts are evenly spaced within the first 50,000 bars, to keep the test fast.
std::size_t truncated_length(std::size_t bars, std::size_t k) {
  constexpr std::size_t last = 50'000;
  return std::max<std::size_t>(1, std::min(bars, last) * (k + 1) / (truncation_count + 1));
}

// Compares with a tolerance, because a program may sum in a different order when it has more data.
bool nearly_equal_values(double a, double b) {
  if (std::isnan(a) || std::isnan(b)) return std::isnan(a) == std::isnan(b);
  return a == b || std::fabs(a - b) <= 1e-9 * std::max(std::fabs(a), std::fabs(b));
}

}  // namespace

std::optional<LookAheadFinding> first_column_difference(const std::string& name, const std::vector<TimedValue>& full_series,
                                                        const std::vector<TimedValue>& truncated, std::int64_t cut_at) {
  for (std::size_t i = 0;; ++i) {
    const bool in_full_series = i < full_series.size() && full_series[i].known_at <= cut_at;
    const bool in_truncated = i < truncated.size() && truncated[i].known_at <= cut_at;
    if (!in_full_series && !in_truncated) return std::nullopt;
    if (in_full_series && in_truncated && full_series[i].known_at == truncated[i].known_at &&
        nearly_equal_values(full_series[i].value, truncated[i].value))
      continue;
    return LookAheadFinding{name, in_full_series ? full_series[i].known_at : truncated[i].known_at, cut_at};
  }
}

std::optional<LookAheadFinding> column_sees_ahead(const std::string& name, const std::vector<TimedValue>& full_series,
                                                  const ColumnMaker& compute_column, std::span<const AnchorBar> bars) {
  for (std::size_t k = 0; k < truncation_count && !bars.empty(); ++k) {
    const std::span<const AnchorBar> truncated = bars.first(truncated_length(bars.size(), k));
    if (auto found = first_column_difference(name, full_series, compute_column(truncated), truncated.back().closed_at))
      return found;
  }
  return std::nullopt;
}

std::optional<LookAheadFinding> find_feature_look_ahead(const advice::FeatureSetPtr& set, std::span<const AnchorBar> bars,
                                                        const Columns& columns) {
  std::vector<std::vector<double>> rows(bars.size());  // the feature rows of the full series
  advice::Features full_series(set);
  replay_features(full_series, bars, columns,
                  [&](std::size_t i) { rows[i].assign(full_series.row().begin(), full_series.row().end()); });
  for (std::size_t k = 0; k < truncation_count && !bars.empty(); ++k) {
    const std::span<const AnchorBar> truncated = bars.first(truncated_length(bars.size(), k));
    advice::Features features(set);
    std::optional<LookAheadFinding> found;
    replay_features(features, truncated, columns, [&](std::size_t i) {
      if (found || std::equal(rows[i].begin(), rows[i].end(), features.row().begin(), features.row().end())) return;
      std::size_t column = 0;
      while (column + 1 < rows[i].size() && column < features.row().size() && rows[i][column] == features.row()[column]) ++column;
      found = LookAheadFinding{set->names()[column], bars[i].closed_at, truncated.back().closed_at};
    });
    if (found) return found;
  }
  return std::nullopt;
}

}  // namespace tally::training
