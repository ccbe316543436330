// Columnar view of a batch of bars, both as integers in units of 1e-9 and as the doubles that rules read. Each column is built on
// first use and shared by all strategies on the same market data.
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
  // `bars` are ordered by close time, and bars[i] belongs to series[i]. Pass `closes` if they were already extracted. All
  // arguments must stay valid until the next call.
  void read(std::span<const BarObserved> bars, std::span<const std::uint32_t> series, const Closes* closes = nullptr);

  const Closes& closes() const { return external_closes_ ? *external_closes_ : own_; }
  // The close times of a series. Empty if it has no bars.
  std::span<const std::int64_t> closed_at(std::uint32_t series) const {
    const Closes::Series* const one = closes().of(series);
    return one ? std::span(one->closed_at) : std::span<const std::int64_t>();
  }
  bool together(std::span<const std::uint32_t> series) const { return closes().together(series); }
  // Returns one value per element of closed_at(). The series must have bars.
  const double* column(std::uint32_t series, Field field);
  // Like column(), in units of 1e-9. Returns null if any value fails Closes::is_small().
  const std::int64_t* units(std::uint32_t series, Field field);
  // Prefix sums of the close prices. Valid only if units() is not null for the closes.
  const std::int64_t* close_sums(std::uint32_t series) const { return closes().of(series)->sums.data(); }

  // Fills `bars` with the input for bar-by-bar evaluation of a strategy whose roles are bound to these series.
  void list(std::span<const std::uint32_t> series_of_role, std::vector<AnchorBar>& bars) const;

 private:
  struct Column {
    std::vector<std::int64_t> units;  // unused for the close, which Closes stores
    std::vector<double> numbers;
    bool has_units = false, has_numbers = false;  // whether built for the current batch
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
  const Closes* external_closes_ = nullptr;                      // if null, own_ is used
  std::vector<std::array<Column, field_names.size()>> columns_;  // by series
};

}  // namespace tally::strategy
