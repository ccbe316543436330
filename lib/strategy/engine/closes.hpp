// Close times and close prices of a batch of bars, stored as columns per series. Every strategy needs these, so they are
// extracted once and shared. The columns are a quarter of the size of the bars.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "messages/market.hpp"

namespace tally::strategy {

class Closes {
 public:
  struct Series {
    std::size_t first = 0, stride = 1;  // locate its bars in the batch if the series are interleaved regularly
    std::vector<std::uint32_t> places;  // otherwise, the batch index of each bar
    std::vector<std::int64_t> closed_at;
    std::vector<std::int64_t> units;  // close prices, in units of 1e-9
    // Prefix sums of `units`: sums[j] - sums[i] is the sum over bars [i, j). They may wrap around.
    std::vector<std::int64_t> sums;
    bool rises = true;     // each bar closed later than the one before
    bool seamless = true;  // each bar opened when the previous one closed
    bool small = true;     // is_small() is true for every close

    void add_up();  // rebuilds `sums`
    std::size_t size() const { return closed_at.size(); }
    std::size_t place(std::size_t bar) const { return places.empty() ? first + bar * stride : places[bar]; }
    // The first bar from `from` on that closes after `time`.
    std::size_t first_after(std::size_t from, Time time) const;
  };

  // Whether the magnitude is below 2^50. A thousand such values can be summed without overflow, and each is exact as a double.
  static constexpr bool is_small(std::int64_t units) { return static_cast<std::uint64_t>(units) + bound < 2 * bound; }

  // Replaces the contents. `bars` are ordered by close time, and bars[i] belongs to series[i].
  void read(std::span<const BarObserved> bars, std::span<const std::uint32_t> series);

  // Returns null if the series has no bars.
  const Series* of(std::uint32_t series) const {
    return series < series_.size() && series_[series].size() > 0 ? &series_[series] : nullptr;
  }
  // Whether all these series have bars with identical, strictly increasing close times.
  bool together(std::span<const std::uint32_t> series) const;

 private:
  static constexpr std::uint64_t bound = std::uint64_t{1} << 50;

  void read_round_robin(std::span<const BarObserved> bars, std::span<const std::uint32_t> series_order);
  void read_one_by_one(std::span<const BarObserved> bars, std::span<const std::uint32_t> series);

  std::vector<Series> series_;
  bool aligned_ = false;  // every series has exactly one bar in every time step
};

}  // namespace tally::strategy
