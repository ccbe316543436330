#include "app/backtest/packed_rows.hpp"

#include <algorithm>
#include <bit>
#include <numeric>

#include "messages/fixed_divisor.hpp"

namespace tally::backtest {

PackedColumn pack_column(std::span<const std::int64_t> values, char* bytes, std::size_t offset) {
  static_assert(std::endian::native == std::endian::little);
  if (std::equal(values.begin() + 1, values.end(), values.begin())) return {static_cast<std::uint64_t>(values.front())};
  std::int64_t least = INT64_MAX, most = INT64_MIN;
  for (const std::int64_t value : values) {
    least = std::min(least, value);
    most = std::max(most, value);
  }
  const auto lowest = static_cast<std::uint64_t>(least), range = static_cast<std::uint64_t>(most) - lowest;
  // Starts again with a smaller step at each value that does not fit. The first few values usually settle it.
  for (std::uint64_t step = range;;) {
    const ExactDivisor divisor(step);
    const auto width = static_cast<std::uint8_t>((std::bit_width(range / step) + 7) / 8);
    std::size_t row = 0;
    for (std::uint64_t steps = 0; row < values.size() && divisor.of(static_cast<std::uint64_t>(values[row]) - lowest, steps);
         ++row)
      std::memcpy(bytes + offset + row * width, &steps, sizeof steps);
    if (row == values.size())
      return {lowest, step, static_cast<std::uint16_t>(offset), width, static_cast<std::uint8_t>(64 - 8 * width)};
    step = std::gcd(step, static_cast<std::uint64_t>(values[row]) - lowest);
  }
}

}  // namespace tally::backtest
