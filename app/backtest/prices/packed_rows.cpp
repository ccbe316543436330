// Packs a column of integers. Each is stored as its number of steps above the lowest, in as few bytes as possible. The step is
// the greatest common divisor of those differences.
#include "app/backtest/prices/packed_rows.hpp"

#include <algorithm>
#include <bit>
#include <numeric>

namespace tally::backtest {
namespace {

// Returns the multiplicative inverse modulo 2^64, by Newton's method.
std::uint64_t inverse_of_odd(std::uint64_t odd) {
  std::uint64_t inverse = odd;
  while (odd * inverse != 1) inverse *= 2 - odd * inverse;
  return inverse;
}

}  // namespace

PackedColumn pack_column(std::span<const std::int64_t> values, char* bytes, std::size_t offset) {
  static_assert(std::endian::native == std::endian::little);
  if (std::equal(values.begin() + 1, values.end(), values.begin())) return {static_cast<std::uint64_t>(values.front())};
  std::int64_t least = INT64_MAX, most = INT64_MIN;
#pragma GCC unroll 4
  for (const std::int64_t value : values) {
    least = std::min(least, value);
    most = std::max(most, value);
  }
  const auto lowest = static_cast<std::uint64_t>(least), range = static_cast<std::uint64_t>(most) - lowest;
  // Restart with a smaller step whenever a value is not a multiple of it. The first few values usually determine the final step.
  for (std::uint64_t step = range;;) {
    const int zeros = std::countr_zero(step);
    const std::uint64_t inverse = inverse_of_odd(step >> zeros), steps_max = range / step;
    const auto width = static_cast<std::uint8_t>((std::bit_width(steps_max) + 7) / 8);
    const std::size_t rows = values.size();
    std::size_t row = 0;
#pragma GCC unroll 4
    for (; row < rows; ++row) {
      // This is the quotient for a multiple of the step, and larger than any quotient for other values.
      const std::uint64_t steps = std::rotr((static_cast<std::uint64_t>(values[row]) - lowest) * inverse, zeros);
      if (steps > steps_max) break;
      std::memcpy(bytes + offset + row * width, &steps, sizeof steps);
    }
    if (row == rows) return {lowest, step, static_cast<std::uint16_t>(offset), width, static_cast<std::uint8_t>(64 - 8 * width)};
    step = std::gcd(step, static_cast<std::uint64_t>(values[row]) - lowest);
  }
}

}  // namespace tally::backtest
