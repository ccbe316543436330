// Bars of a stretch of time as columns, in whole units of 1e-9 and in the doubles that rules read. A column is made when it is
// first asked for, and once for all strategies over the same market.
#pragma once

#include <array>
#include <span>
#include <vector>

#include "strategy/engine/closes.hpp"
#include "strategy/engine/vocabulary.hpp"

namespace tally {
struct AnchorBar;
}

namespace tally::strategy {

class MarketColumns {
 public:
  // Bars in the order of closing, each of the series beside it; their closes, where somebody has read them already. All of it is
  // to stay where it is until the next call.
  void read(std::span<const BarObserved> bars, std::span<const std::uint32_t> series, const Closes* closes = nullptr);

  const Closes& closes() const { return given_ ? *given_ : own_; }
  // When the bars of a series closed; nothing where it has none.
  std::span<const std::int64_t> closed_at(std::uint32_t series) const {
    const Closes::Series* const one = closes().of(series);
    return one ? std::span(one->closed_at) : std::span<const std::int64_t>();
  }
  bool together(std::span<const std::uint32_t> series) const { return closes().together(series); }
  // Of a series that has bars, as many numbers as closed_at().
  const double* column(std::uint32_t series, Field field);
  // The same in units. Null where one is not small.
  const std::int64_t* units(std::uint32_t series, Field field);
  // Sums of the closes, as Closes has them, where units() are there.
  const std::int64_t* close_sums(std::uint32_t series) const { return closes().of(series)->sums.data(); }

  // Makes `bars` what a strategy reads one by one whose roles have these series.
  void list(std::span<const std::uint32_t> series_of_role, std::vector<AnchorBar>& bars) const;

 private:
  struct Column {
    std::vector<std::int64_t> units;  // of the closes: in Closes
    std::vector<double> numbers;
    bool has_units = false, has_numbers = false;  // of these bars
    bool small = false;
  };

  struct Units {
    std::span<const std::int64_t> all;
    bool small;
  };
  Column& column_of(std::uint32_t series, Field field);
  Units all_units(std::uint32_t series, Field field);

  std::span<const BarObserved> bars_;
  std::span<const std::uint32_t> series_of_bar_;
  Closes own_;
  const Closes* given_ = nullptr;                                // else they are its own
  std::vector<std::array<Column, field_names.size()>> columns_;  // by series
};

}  // namespace tally::strategy
