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
  return std::max<std::size_t>(1, std::min(bars, last) * (k + 1) / (cuts + 1));
}

// Compares with a tolerance, because a program may sum in a different order when it has more data.
bool nearly_equal_values(double a, double b) {
  if (std::isnan(a) || std::isnan(b)) return std::isnan(a) == std::isnan(b);
  return a == b || std::fabs(a - b) <= 1e-9 * std::max(std::fabs(a), std::fabs(b));
}

}  // namespace

std::optional<LookAheadFinding> difference(const std::string& name, const std::vector<Known>& whole,
                                           const std::vector<Known>& shorter, std::int64_t cut_at) {
  for (std::size_t i = 0;; ++i) {
    const bool in_whole = i < whole.size() && whole[i].known_at <= cut_at;
    const bool in_truncated = i < shorter.size() && shorter[i].known_at <= cut_at;
    if (!in_whole && !in_truncated) return std::nullopt;
    if (in_whole && in_truncated && whole[i].known_at == shorter[i].known_at &&
        nearly_equal_values(whole[i].value, shorter[i].value))
      continue;
    return LookAheadFinding{name, in_whole ? whole[i].known_at : shorter[i].known_at, cut_at};
  }
}

std::optional<LookAheadFinding> column_sees_ahead(const std::string& name, const std::vector<Known>& whole,
                                                  const ColumnMaker& make, std::span<const AnchorBar> bars) {
  for (std::size_t k = 0; k < cuts && !bars.empty(); ++k) {
    const std::span<const AnchorBar> shorter = bars.first(truncated_length(bars.size(), k));
    if (auto found = difference(name, whole, make(shorter), shorter.back().closed_at)) return found;
  }
  return std::nullopt;
}

std::optional<LookAheadFinding> find_feature_look_ahead(const advice::FeatureSetPtr& set, std::span<const AnchorBar> bars,
                                                        const Columns& columns) {
  std::vector<std::vector<double>> rows(bars.size());  // the feature rows of the full series
  advice::Features whole(set);
  play(whole, bars, columns, [&](std::size_t i) { rows[i].assign(whole.row().begin(), whole.row().end()); });
  for (std::size_t k = 0; k < cuts && !bars.empty(); ++k) {
    const std::span<const AnchorBar> shorter = bars.first(truncated_length(bars.size(), k));
    advice::Features features(set);
    std::optional<LookAheadFinding> found;
    play(features, shorter, columns, [&](std::size_t i) {
      if (found || std::equal(rows[i].begin(), rows[i].end(), features.row().begin(), features.row().end())) return;
      std::size_t column = 0;
      while (column + 1 < rows[i].size() && column < features.row().size() && rows[i][column] == features.row()[column]) ++column;
      found = LookAheadFinding{set->names()[column], bars[i].closed_at, shorter.back().closed_at};
    });
    if (found) return found;
  }
  return std::nullopt;
}

}  // namespace tally::training
