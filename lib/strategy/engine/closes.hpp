// When the bars of a stretch of time closed, and at which prices, series by series: what every strategy asks of a market first.
// Made once for all who read the same bars, from then on a quarter of their size.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "messages/market.hpp"

namespace tally::strategy {

class Closes {
 public:
  struct Series {
    std::size_t first = 0, stride = 1;  // of its bars among all, where series take turns
    std::vector<std::uint32_t> places;  // else one by one
    std::vector<std::int64_t> closed_at;
    std::vector<std::int64_t> units;  // of the closes, in 1e-9
    // Of those before each bar, and of all: what lies between two is one less the other. They may wrap.
    std::vector<std::int64_t> sums;
    bool rises = true;     // each bar closed later than the one before
    bool seamless = true;  // and opened when that one closed
    bool small = true;     // all units are, see is_small()

    void add_up();
    std::size_t size() const { return closed_at.size(); }
    std::size_t place(std::size_t bar) const { return places.empty() ? first + bar * stride : places[bar]; }
    // The first bar from `from` on that closes after `time`.
    std::size_t first_after(std::size_t from, Time time) const;
  };

  // Below 2^50 either way: sums of a thousand fit, and their doubles tell all apart.
  static constexpr bool is_small(std::int64_t units) { return static_cast<std::uint64_t>(units) + bound < 2 * bound; }

  // Bars in the order of closing, each of the series beside it. Replaces what was read before.
  void read(std::span<const BarObserved> bars, std::span<const std::uint32_t> series);

  // Null where it has no bars.
  const Series* of(std::uint32_t series) const {
    return series < series_.size() && series_[series].size() > 0 ? &series_[series] : nullptr;
  }
  // Whether these series have bars, of the same moments, and one a moment.
  bool together(std::span<const std::uint32_t> series) const;

 private:
  static constexpr std::uint64_t bound = std::uint64_t{1} << 50;

  void read_turns(std::span<const BarObserved> bars, std::span<const std::uint32_t> turns);
  void read_one_by_one(std::span<const BarObserved> bars, std::span<const std::uint32_t> series);

  std::vector<Series> series_;
  bool whole_ = false;  // all series have one bar in every moment
};

}  // namespace tally::strategy
