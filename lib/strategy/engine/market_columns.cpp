// Builds columns of bar fields on first use, both as integers in units of 1e-9 and as doubles. A column is `small` if all its
// integers are exact as doubles.
#include "strategy/engine/market_columns.hpp"

#include <algorithm>

#include "strategy/engine/anchor_bars.hpp"
#include "strategy/engine/prefetch.hpp"

namespace tally::strategy {
namespace {

constexpr std::size_t divide_block_size = 64;  // a fixed loop length lets the compiler vectorize

Int128 units_of(const BarObserved& bar, Field field) {
  switch (field) {
    case Field::open:
      return bar.open.units();
    case Field::high:
      return bar.high.units();
    case Field::low:
      return bar.low.units();
    case Field::close:
      return bar.close.units();
    case Field::volume:
      return bar.volume.units();
  }
  __builtin_unreachable();
}

// Converts units of 1e-9 to the nearest doubles, with one division each. This matches anchor_bar_of() if all units are exact as
// doubles.
void divide(std::span<const std::int64_t> units, double* __restrict out) {
  std::size_t from = 0;
  for (; from + divide_block_size <= units.size(); from += divide_block_size) {
    const std::int64_t* const block = units.data() + from;
    for (std::size_t i = 0; i < divide_block_size; ++i) out[from + i] = static_cast<double>(block[i]);
    for (std::size_t i = 0; i < divide_block_size; ++i) out[from + i] /= 1e9;
  }
  for (; from < units.size(); ++from) out[from] = static_cast<double>(units[from]) / 1e9;
}

}  // namespace

void MarketColumns::read(std::span<const BarObserved> bars, std::span<const std::uint32_t> series, const Closes* closes) {
  bars_ = bars;
  series_of_bar_ = series;
  external_closes_ = closes;
  if (!closes) own_.read(bars, series);
  for (auto& columns : columns_)
    for (Column& column : columns) column.has_units = column.has_numbers = false;
}

MarketColumns::Column& MarketColumns::column_of(std::uint32_t series, Field field) {
  if (series >= columns_.size()) columns_.resize(series + std::size_t{1});
  return columns_[series][static_cast<std::size_t>(field)];
}

MarketColumns::Units MarketColumns::all_units(std::uint32_t series, Field field) {
  const Closes::Series& series_closes = *closes().of(series);
  if (field == Field::close) return {series_closes.units, series_closes.small};
  Column& column = column_of(series, field);
  if (!std::exchange(column.has_units, true)) {
    column.units.resize(series_closes.size());
    column.small = true;
    for (std::size_t i = 0; i < series_closes.size(); ++i) {
      const Int128 units = units_of(bars_[series_closes.place(i)], field);
      column.units[i] = static_cast<std::int64_t>(units);
      column.small = column.small && column.units[i] == units && Closes::is_small(column.units[i]);
    }
  }
  return {column.units, column.small};
}

const std::int64_t* MarketColumns::units(std::uint32_t series, Field field) {
  const Units units = all_units(series, field);
  return units.small ? units.all.data() : nullptr;
}

const double* MarketColumns::column(std::uint32_t series, Field field) {
  Column& column = column_of(series, field);
  if (std::exchange(column.has_numbers, true)) return column.numbers.data();
  const Units units = all_units(series, field);
  column.numbers.resize(units.all.size());
  if (units.small)
    divide(units.all, column.numbers.data());
  else
    for (std::size_t i = 0; i < column.numbers.size(); ++i)
      column.numbers[i] = value_of(anchor_bar_of(bars_[closes().of(series)->place(i)], 0).bar, field);
  return column.numbers.data();
}

void MarketColumns::list(std::span<const std::uint32_t> series_of_role, std::vector<AnchorBar>& bars) const {
  bars.clear();
  bars.reserve(bars_.size());
  std::vector<std::vector<std::uint32_t>> roles_of_series;
  for (std::uint32_t role = 0; role < series_of_role.size(); ++role) {
    if (series_of_role[role] >= roles_of_series.size()) roles_of_series.resize(series_of_role[role] + std::size_t{1});
    roles_of_series[series_of_role[role]].push_back(role);
  }
  constexpr std::size_t bars_ahead = 32;
  for (std::size_t i = 0; i < bars_.size(); ++i) {
    prefetch_ahead(bars_.data(), i + bars_ahead);
    prefetch_ahead(bars.data(), bars.size() + bars_ahead);
    if (series_of_bar_[i] < roles_of_series.size())
      for (const std::uint32_t role : roles_of_series[series_of_bar_[i]]) bars.push_back(anchor_bar_of(bars_[i], role));
  }
}

}  // namespace tally::strategy
