// Detection of look-ahead bias in features. A model's score cannot reveal it, because a small leak looks like an edge. Instead,
// the features are recomputed on truncated copies of the bars. A feature that uses future data then gives different values for
// the same past bars.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "app/training/samples.hpp"

namespace tally::training {

inline constexpr std::size_t truncation_count = 20;  // the number of truncated copies

// A feature with look-ahead bias, and the first time at which its value differed.
struct LookAheadFinding {
  std::string feature;
  std::int64_t at = 0;      // the bar's close, or the known_at of a column's value
  std::int64_t cut_at = 0;  // the close of the last bar of the truncated series
};

// The first difference, up to `cut_at`, between a column computed from all bars and one computed from the truncated series.
std::optional<LookAheadFinding> first_column_difference(const std::string& name, const std::vector<TimedValue>& full_series,
                                                        const std::vector<TimedValue>& truncated, std::int64_t cut_at);

// Computes a column from only the given bars.
using ColumnMaker = std::function<std::vector<TimedValue>(std::span<const AnchorBar>)>;

// Tests an imported column. `full_series` is the result of `compute_column` for all bars.
std::optional<LookAheadFinding> column_sees_ahead(const std::string& name, const std::vector<TimedValue>& full_series,
                                                  const ColumnMaker& compute_column, std::span<const AnchorBar> bars);

// Tests the features of a feature set. The expression language should make look-ahead impossible, and this test verifies that.
std::optional<LookAheadFinding> find_feature_look_ahead(const advice::FeatureSetPtr& features, std::span<const AnchorBar> bars,
                                                        const Columns& columns);

}  // namespace tally::training
