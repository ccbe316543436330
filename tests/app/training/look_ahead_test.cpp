// Tests of look-ahead detection, which recomputes a column on truncated data. A column that uses future bars must fail at every
// cutoff, and a causal column at none.
#include <cmath>

#include "tests/support/catch.hpp"
#include "tests/lib/models/planted.hpp"
#include "app/training/look_ahead.hpp"

using namespace tally;
using training::TimedValue;

namespace {

// The mean of the closes from `before` bars back to `after` bars ahead, stamped as known `known_later` bars after the bar's
// close.
training::ColumnMaker mean_of(std::size_t before, std::size_t after, std::size_t known_later = 0) {
  return [=](std::span<const AnchorBar> bars) {
    std::vector<TimedValue> stamped_values;
    for (std::size_t i = before; i + std::max(after, known_later) < bars.size(); ++i) {
      double sum = 0;
      for (std::size_t k = i - before; k <= i + after; ++k) sum += bars[k].bar.close;
      stamped_values.push_back({bars[i + known_later].closed_at, sum / static_cast<double>(before + after + 1)});
    }
    return stamped_values;
  };
}

// A common source of look-ahead: z-scores from the mean and standard deviation of the whole data set.
std::vector<TimedValue> scaled_at_once(std::span<const AnchorBar> bars) {
  double sum = 0, squares = 0;
  for (const AnchorBar& bar : bars) sum += bar.bar.close, squares += bar.bar.close * bar.bar.close;
  const double mean = sum / static_cast<double>(bars.size());
  const double deviation = std::sqrt(squares / static_cast<double>(bars.size()) - mean * mean);
  std::vector<TimedValue> stamped_values;
  for (const AnchorBar& bar : bars) stamped_values.push_back({bar.closed_at, (bar.bar.close - mean) / deviation});
  return stamped_values;
}

std::optional<training::LookAheadFinding> find_column_look_ahead(const training::ColumnMaker& make,
                                                                 std::span<const AnchorBar> bars) {
  return training::column_sees_ahead("column", make(bars), make, bars);
}

}  // namespace

TEST_CASE("A centred mean shows look-ahead at every cutoff") {
  const auto bars = test::planted_bars(1, 2'000, 0);
  const auto make = mean_of(5, 5);
  for (std::size_t k = 1; k <= 20; ++k) {
    const std::span<const AnchorBar> shorter = std::span(bars).first(k * 95);
    CHECK(training::first_column_difference("column", make(bars), make(shorter), shorter.back().closed_at));
  }
  const auto found = find_column_look_ahead(make, bars);
  REQUIRE(found);
  CHECK(found->feature == "column");
  CHECK(found->at <= found->cut_at);
}

TEST_CASE("Scaling by the whole data set is look-ahead") {
  CHECK(find_column_look_ahead(scaled_at_once, test::planted_bars(1, 2'000, 0)));
}

TEST_CASE("A trailing mean has no look-ahead, nor does a centred mean with the correct timestamps") {
  const auto bars = test::planted_bars(1, 2'000, 0);
  CHECK_FALSE(find_column_look_ahead(mean_of(10, 0), bars));
  CHECK_FALSE(find_column_look_ahead(mean_of(5, 5, 5), bars));
}

TEST_CASE("Features written in the rule language have no look-ahead") {
  CHECK_FALSE(training::find_feature_look_ahead(test::usual_features(), test::planted_bars(1, 3'000, 0), {}));
}
