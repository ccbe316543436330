// Tests that synthetic prices have the key properties of real minute bars: no predictable direction, fat tails, and volatility
// clustering.
#include <cmath>
#include <iostream>
#include <numeric>

#include "files/bars/bar_generator.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using namespace tally::job;

namespace {

using Returns = std::vector<double>;

constexpr std::size_t minutes = 8'000;
constexpr std::size_t three_hours = 180;

Returns returns_of(const Series& series) {
  Returns returns;
  for (std::size_t i = 1; i < series.bars.size(); ++i)
    returns.push_back(
        std::log(static_cast<double>(series.bars[i].close.units()) / static_cast<double>(series.bars[i - 1].close.units())));
  return returns;
}

double mean_of(const Returns& values) {
  return std::accumulate(values.begin(), values.end(), 0.0) / static_cast<double>(values.size());
}

Returns centred(Returns values) {
  const double mean = mean_of(values);
  for (double& value : values) value -= mean;
  return values;
}

// The correlation of two zero-mean series, with `b` lagged by `behind` minutes.
double correlation(const Returns& a, const Returns& b, std::size_t behind = 0) {
  const double both = std::inner_product(a.begin() + static_cast<std::ptrdiff_t>(behind), a.end(), b.begin(), 0.0);
  return both / std::sqrt(std::inner_product(a.begin(), a.end(), a.begin(), 0.0) *
                          std::inner_product(b.begin(), b.end(), b.begin(), 0.0));
}

double excess_kurtosis(const Returns& returns) {
  double second = 0, fourth = 0;
  for (const double r : returns) {
    second += r * r;
    fourth += r * r * r * r;
  }
  return static_cast<double>(returns.size()) * fourth / (second * second) - 3;
}

// The variance ratio of three-hour to one-minute returns. It is 1 for uncorrelated returns, and higher if they trend. `z` is its
// distance from 1 in heteroskedasticity-robust standard errors (Lo and MacKinlay, 1988).
struct VarianceRatio {
  double ratio = 1;
  double z = 0;
};
VarianceRatio variance_ratio(const Returns& returns) {
  Returns squares;
  for (const double r : returns) squares.push_back(r * r);
  const double total = std::accumulate(squares.begin(), squares.end(), 0.0);
  VarianceRatio found;
  double error = 0;
  for (std::size_t lag = 1; lag < three_hours; ++lag) {
    const double weight = 2 * (1 - static_cast<double>(lag) / static_cast<double>(three_hours));
    const auto later = static_cast<std::ptrdiff_t>(lag);
    found.ratio += weight * correlation(returns, returns, lag);
    error += weight * weight * std::inner_product(squares.begin() + later, squares.end(), squares.begin(), 0.0) / (total * total);
  }
  found.z = (found.ratio - 1) / std::sqrt(error);
  return found;
}

Returns sizes_of(const Returns& returns) {
  Returns sizes;
  for (const double r : returns) sizes.push_back(std::abs(r));
  return centred(sizes);
}

}  // namespace

TEST_CASE("Synthetic prices have fat tails and volatility clustering but no trend, for every seed and product") {
  for (const ProductDefined& product : default_products()) {
    double ratios = 0, kurtosis_least = 1e9, memory_least = 1, memory_most = 0, later = 0;
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
      CAPTURE(product.product.text(), seed);
      const Returns returns = centred(returns_of(generate_bars(product, seed, minutes)));
      const VarianceRatio variance = variance_ratio(returns);
      const Returns sizes = sizes_of(returns);
      const double kurtosis = excess_kurtosis(returns), memory = correlation(sizes, sizes, 1);
      CHECK(std::abs(variance.z) < 3);
      CHECK(kurtosis > 15);
      CHECK(memory > 0.2);
      CHECK(memory < 0.4);
      ratios += variance.ratio / 10;
      later += correlation(sizes, sizes, 60) / 10;
      kurtosis_least = std::min(kurtosis_least, kurtosis);
      memory_least = std::min(memory_least, memory);
      memory_most = std::max(memory_most, memory);
    }
    CHECK(std::abs(ratios - 1) < 0.25);  // the ratio of a single seed has a standard error of 0.2 to 0.4
    CHECK(later > 0.03);                 // volatility is still autocorrelated after an hour
    std::cout << product.product.text() << ": variance ratio " << ratios << ", excess kurtosis from " << kurtosis_least
              << ", autocorrelation of |r| " << memory_least << " to " << memory_most << ", an hour later " << later << '\n';
  }
}

TEST_CASE("The variance ratio detects the trend in prices that are generated with one") {
  for (const ProductDefined& product : default_products()) {
    int seen = 0;
    for (std::uint64_t seed = 1; seed <= 10; ++seed)
      seen += variance_ratio(centred(returns_of(generate_trending_bars(product, seed, minutes)))).z > 3;
    CAPTURE(product.product.text());
    CHECK(seen >= 8);
  }
}

TEST_CASE("Products of one seed move together, those of different seeds do not") {
  const auto moves = [](const char* product, std::uint64_t seed) {
    return centred(returns_of(generate_bars(product_of(product), seed, minutes)));
  };
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    CAPTURE(seed);
    CHECK(correlation(moves("BTC-USD", seed), moves("SPY", seed)) > 0.2);
    CHECK(correlation(moves("EUR-USD", seed), moves("SPY", seed)) > 0.2);
    CHECK(std::abs(correlation(moves("BTC-USD", seed), moves("SPY", seed + 1))) < 0.1);
  }
}

TEST_CASE("Synthetic prices are more volatile at the open than at night") {
  const Series series = generate_bars(product_of("SPY"), 3, 20 * 1'440);
  double night = 0, range_at_open = 0;
  for (std::size_t i = 0; i < series.bars.size(); ++i) {
    const auto range = static_cast<double>((series.bars[i].high - series.bars[i].low).units());
    const std::size_t hour = i / 60 % 24;
    if (hour == 2) night += range;
    if (hour == 14) range_at_open += range;
  }
  CHECK(range_at_open > 1.5 * night);
}
