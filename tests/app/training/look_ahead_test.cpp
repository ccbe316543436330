// Columns that know what was not known yet are refused in every cut of the tape; honest ones in none.
#include <cmath>

#include "tests/support/catch.hpp"
#include "tests/lib/models/planted.hpp"
#include "app/training/look_ahead.hpp"

using namespace tally;
using training::Known;

namespace {

// The mean of the closes from `before` bars before to `after` bars after, said to be known when the bar closed.
training::ColumnMaker mean_of(std::size_t before, std::size_t after, std::size_t known_later = 0) {
  return [=](std::span<const AnchorBar> bars) {
    std::vector<Known> known;
    for (std::size_t i = before; i + std::max(after, known_later) < bars.size(); ++i) {
      double sum = 0;
      for (std::size_t k = i - before; k <= i + after; ++k) sum += bars[k].bar.close;
      known.push_back({bars[i + known_later].closed_at, sum / static_cast<double>(before + after + 1)});
    }
    return known;
  };
}

// As programs like to do: scaled by the deviation of all there is.
std::vector<Known> scaled_at_once(std::span<const AnchorBar> bars) {
  double sum = 0, squares = 0;
  for (const AnchorBar& bar : bars) sum += bar.bar.close, squares += bar.bar.close * bar.bar.close;
  const double mean = sum / static_cast<double>(bars.size());
  const double deviation = std::sqrt(squares / static_cast<double>(bars.size()) - mean * mean);
  std::vector<Known> known;
  for (const AnchorBar& bar : bars) known.push_back({bar.closed_at, (bar.bar.close - mean) / deviation});
  return known;
}

std::optional<training::SeesAhead> judged(const training::ColumnMaker& make, std::span<const AnchorBar> bars) {
  return training::column_sees_ahead("column", make(bars), make, bars);
}

}  // namespace

TEST_CASE("A centred mean sees ahead, in every cut") {
  const auto bars = test::planted_bars(1, 2'000, 0);
  const auto make = mean_of(5, 5);
  for (std::size_t k = 1; k <= 20; ++k) {
    const std::span<const AnchorBar> shorter = std::span(bars).first(k * 95);
    CHECK(training::difference("column", make(bars), make(shorter), shorter.back().closed_at));
  }
  const auto found = judged(make, bars);
  REQUIRE(found);
  CHECK(found->feature == "column");
  CHECK(found->at <= found->cut_at);
}

TEST_CASE("What is scaled by all there is sees ahead") { CHECK(judged(scaled_at_once, test::planted_bars(1, 2'000, 0))); }

TEST_CASE("A mean of the past does not see ahead, nor does a centred one that says when it was known") {
  const auto bars = test::planted_bars(1, 2'000, 0);
  CHECK_FALSE(judged(mean_of(10, 0), bars));
  CHECK_FALSE(judged(mean_of(5, 5, 5), bars));
}

TEST_CASE("Features of the grammar do not see ahead") {
  CHECK_FALSE(training::features_see_ahead(test::usual_features(), test::planted_bars(1, 3'000, 0), {}));
}
