// Batch form of the simple moving average. It computes all window sums first, so that the divisions can be vectorized.
#include "strategy/engine/mean.hpp"

#include <algorithm>

namespace tally::strategy {
namespace {

constexpr std::size_t mean_block_size = 256;

}  // namespace

void ExactMean::update(const indicators::BarColumns& bars, std::size_t count, const Outputs& out) {
  std::array<std::int64_t, mean_block_size> units;
  for (std::size_t done = 0; done < count; done += mean_block_size) {
    const std::size_t n = std::min(mean_block_size, count - done);
    for (std::size_t i = 0; i < n; ++i) units[i] = units_of(bars.close[done + i]);
    update({units.data(), n}, out[0] + done);
  }
}

void ExactMean::update(std::span<const std::int64_t> units, double* out) {
  std::array<std::int64_t, mean_block_size> sums;
  const std::size_t unready = std::min(std::max<std::size_t>(missing(), 1) - 1, units.size());
  if (units.size() > sums.size() || !add(units, sums.data())) {
    for (std::size_t i = 0; i < units.size(); ++i) {
      mean_.update(units[i]);
      take_value();
      out[i] = mean_.ready() ? values_[0] : none;
    }
    return;
  }
  const double divisor = period_ * 1e9;
  for (std::size_t i = 0; i < units.size(); ++i) out[i] = static_cast<double>(sums[i]);
  for (std::size_t i = 0; i < units.size(); ++i) out[i] /= divisor;
  std::fill_n(out, unready, none);
}

}  // namespace tally::strategy
