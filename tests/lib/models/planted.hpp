// Synthetic minute bars with an optional planted pattern for a model to find.
//
// The price is a random walk whose next return drifts by `strength` x its standard deviation x tanh(z). Here z is the z-score of
// the last 60 closes. A second, slow series sets the sign of the drift. It is visible as a volume above or below 1,000.
#pragma once

#include <array>
#include <cmath>
#include <vector>

#include "strategy/advice/draws.hpp"
#include "strategy/advice/feature_set.hpp"
#include "strategy/indicators/spec.hpp"
#include "strategy/engine/strategy.hpp"

namespace tally::test {

inline std::vector<AnchorBar> planted_bars(std::uint64_t seed, std::size_t count, double strength) {
  constexpr std::int64_t minute = 60 * ns_per_s, begin = 19'724 * ns_per_day;
  constexpr int steps = 4;
  constexpr double deviation = 0.0005;  // standard deviation of a one-minute return
  advice::Draws draws(seed);
  const auto normal = [&] {  // approximated by the sum of twelve uniform draws
    double sum = -6;
    for (int i = 0; i < 12; ++i) sum += static_cast<double>(draws() >> 11) * 0x1p-53;
    return sum;
  };
  const auto score = indicators::Spec::parse("zscore(60)").make();
  std::vector<AnchorBar> bars;
  double price = 100, slow = normal();
  for (std::size_t k = 0; k < count; ++k) {
    slow = 0.999 * slow + std::sqrt(1 - 0.999 * 0.999) * normal();
    const double drift =
        score->values().empty() ? 0 : strength * std::tanh(score->values()[0]) * (bars.back().bar.volume > 1'000 ? 1 : -1);
    AnchorBar bar{
        begin + static_cast<std::int64_t>(k + 1) * minute, 0, {price, price, price, price, std::round(1'000 + 200 * slow)}};
    if (bar.bar.volume < 1) bar.bar.volume = 1;
    for (int i = 0; i < steps; ++i) {
      price *= 1 + deviation * (drift / steps + normal() / std::sqrt(static_cast<double>(steps)));
      bar.bar.high = std::max(bar.bar.high, price);
      bar.bar.low = std::min(bar.bar.low, price);
    }
    bar.bar.close = price;
    score->update(bar.bar);
    bars.push_back(bar);
  }
  return bars;
}

// Twelve generic features, chosen without knowledge of the planted pattern.
inline advice::FeatureSetPtr usual_features() {
  advice::FeatureDefinition definition;
  definition.features = "usual";
  definition.anchor = "1m";
  definition.timeframes = {"1h"};
  definition.values = {{"z20", "zscore(close, 20)"},
                       {"z60", "zscore(close, 60)"},
                       {"z240", "zscore(close, 240)"},
                       {"strength", "rsi(14)"},
                       {"trend", "close / ema(60) - 1"},
                       {"slope", "ema(60) / ema(60)[15] - 1"},
                       {"hours", "close / ema(24)@1h - 1"},
                       {"direction", "plus_di(14) - minus_di(14)"},
                       {"trending", "adx(14)"},
                       {"range", "atr(14) / atr(240)"},
                       {"volume", "sma(volume, 5)"},
                       {"place", "(close - donchian(60).lower) / (donchian(60).upper - donchian(60).lower)"}};
  return advice::FeatureSet::compile(std::move(definition));
}

}  // namespace tally::test
