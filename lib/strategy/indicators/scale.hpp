// The factor that adjusts an indicator's stored values for a stock split.
#pragma once

#include <cstdint>

namespace tally::indicators {

// Prices are multiplied by `times` and divided by `over`. Volumes change the other way. Both numbers are positive.
struct Scale {
  std::int64_t times = 1;
  std::int64_t over = 1;

  Scale inverse() const { return {over, times}; }
  double of(double value) const { return value * static_cast<double>(times) / static_cast<double>(over); }
  // Rounds to the nearest unit and saturates at 64 bits.
  std::int64_t of(std::int64_t units) const {
    const __int128 twice = static_cast<__int128>(units) * times * 2;
    const __int128 nearest = (twice + (twice < 0 ? -over : over)) / (static_cast<__int128>(over) * 2);
    return nearest > INT64_MAX ? INT64_MAX : nearest < -INT64_MAX ? -INT64_MAX : static_cast<std::int64_t>(nearest);
  }
  template <class... Numbers>
  void apply(Numbers&... values) const {
    ((values = of(values)), ...);
  }
};

}  // namespace tally::indicators
