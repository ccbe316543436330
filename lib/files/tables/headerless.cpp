// Infers the columns of a bar or tick file that has no header, from the values in its first rows.
#include "files/tables/headerless.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>

#include "files/tables/column_names.hpp"
#include "files/tables/number_text.hpp"
#include "files/tables/row_cells.hpp"
#include "files/tables/written_time.hpp"

namespace tally {
namespace {

constexpr std::size_t rows_tried_max = 200;

using Row = std::vector<std::string>;

// Returns the first rows, split into cells. The result is empty unless all have the same width of at least three cells.
std::vector<Row> first_rows(const RowTexts& rows, char separator) {
  std::vector<Row> all;
  RowCells cells(separator);
  for (std::size_t i = 0; i < std::min(rows.held(), rows_tried_max); ++i) {
    if (!cells.split(rows.held(i)) || cells.size() < 3 || (!all.empty() && cells.size() != all[0].size())) return {};
    all.emplace_back(cells.begin(), cells.end());
  }
  return all;
}

std::optional<double> value_of(const std::string& cell) {
  const auto number = number_text(cell, cell.find('.') == std::string::npos ? ',' : '.');
  if (!number || !number->unit.empty()) return std::nullopt;
  return std::strtod(number->text.c_str(), nullptr);
}

bool has_time(const std::string& cell, bool time_of_day_only) {
  const auto time = written_time(cell, DateOrder::day_first);
  return time && (time_of_day_only ? !time->day && time->of_day : time->day.has_value());
}

// Whether offsets `high` and `low` hold the extremes of the four columns starting at `from`. One row in twenty may be invalid.
bool columns_are_ohlc(const std::vector<Row>& rows, std::size_t from, std::size_t high, std::size_t low) {
  if (rows[0].size() < from + 4) return false;
  const auto valid = std::ranges::count_if(rows, [&](const Row& row) {
    std::array<double, 4> values{};
    for (std::size_t i = 0; i < 4; ++i) {
      const auto value = value_of(row[from + i]);
      if (!value) return is_missing_value(row[from + i]);
      values[i] = *value;
    }
    const auto [least, most] = std::minmax_element(values.begin(), values.end());
    return values[high] == *most && values[low] == *least;
  });
  return static_cast<std::size_t>(valid) * 20 >= rows.size() * 19;
}

// Kraken puts the average price between the close and the volume.
bool is_average_price(const std::vector<Row>& rows, std::size_t column, std::size_t high, std::size_t low) {
  bool traded = false;
  for (const Row& row : rows) {
    const double value = value_of(row[column]).value_or(0);
    if (value == 0) continue;
    if (value > value_of(row[high]).value_or(0) || value < value_of(row[low]).value_or(0)) return false;
    traded = true;
  }
  return traded;
}

struct PriceOrder {
  std::array<const char*, 4> names;
  std::size_t high, low;
};
constexpr std::array<PriceOrder, 3> price_orders = {{{{"open", "high", "low", "close"}, 1, 2},
                                                     {{"low", "high", "open", "close"}, 1, 0},
                                                     {{"open", "close", "high", "low"}, 2, 3}}};

std::optional<Row> infer_bar_column_names(const std::vector<Row>& rows) {
  if (!has_time(rows[0][0], false) && !serial_date(rows[0][0])) return std::nullopt;
  Row names(rows[0].size());
  for (const std::size_t from : {1U, 2U}) {
    if (from == 2 && !has_time(rows[0][1], true)) continue;
    const auto order = std::ranges::find_if(
        price_orders, [&](const PriceOrder& one) { return columns_are_ohlc(rows, from, one.high, one.low); });
    if (order == price_orders.end()) continue;
    names[0] = from == 1 ? "time" : "date";
    if (from == 2) names[1] = "time";
    std::ranges::copy(order->names, names.begin() + static_cast<std::ptrdiff_t>(from));
    std::size_t volume = from + 4;
    if (names.size() > volume + 1 && is_average_price(rows, volume, from + order->high, from + order->low)) ++volume;
    if (names.size() > volume) names[volume] = "volume";
    return names;
  }
  return std::nullopt;
}

std::optional<Row> infer_tick_column_names(const std::vector<Row>& rows) {
  Row names(rows[0].size());
  const auto is_numeric_column = [&](std::size_t at) {
    return std::all_of(rows.begin(), rows.end(), [&](const Row& row) { return value_of(row[at]).has_value(); });
  };
  // An exchange's trade dump has the columns id, price, quantity, ..., time, followed by flags such as the maker side.
  const std::string last = name_key(rows[0].back());
  if (const std::size_t width = names.size(); (width == 7 || width == 8) && (last == "true" || last == "false")) {
    if (!is_numeric_column(1) || !is_numeric_column(2) || !has_time(rows[0][width - 3], false)) return std::nullopt;
    names[1] = "price";
    names[2] = "size";
    names[width - 3] = "time";
    return names;
  }
  if (names.size() > 4 || !has_time(rows[0][0], false) || !is_numeric_column(1) || !is_numeric_column(2)) return std::nullopt;
  const bool quotes = std::all_of(rows.begin(), rows.end(), [](const Row& row) {
    const double bid = *value_of(row[1]), ask = *value_of(row[2]);
    return bid > 0 && bid <= ask && ask <= bid * 1.05;
  });
  names[0] = "time";
  names[1] = quotes ? "bid" : "price";
  names[2] = quotes ? "ask" : "size";
  return names;
}

}  // namespace

std::optional<HeaderlessForm> headerless_form(const RowTexts& rows, std::string_view table_kind) {
  for (const char separator : {',', ';', '\t', '|'}) {
    const std::vector<Row> first = first_rows(rows, separator);
    if (first.empty()) continue;
    const auto names = table_kind == "bars"    ? infer_bar_column_names(first)
                       : table_kind == "ticks" ? infer_tick_column_names(first)
                                               : std::nullopt;
    if (names) return HeaderlessForm{separator, *names};
  }
  return std::nullopt;
}

}  // namespace tally
