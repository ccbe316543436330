#include "files/facts/price_history.hpp"

#include <algorithm>
#include <cmath>

#include "files/facts/ex_dates.hpp"
#include "files/facts/split_cell.hpp"
#include "files/tables/column_mapping.hpp"

namespace tally {
namespace {

constexpr std::string_view adjusted_close_names = "adjclose adjustedclose closeadj closeadjusted 5adjustedclose";
constexpr std::string_view dividend_names = "dividends dividend exdividend divcash dividendamount 7dividendamount";
constexpr std::string_view split_names = "stocksplits splitratio splitfactor splitcoefficient 8splitcoefficient splits split";
constexpr double vendor_noise = 2e-6;    // relative; Yahoo computes adjusted closes in single precision
constexpr double evident_split = 1.19;   // a smaller ratio cannot be told from a price move or a dividend
constexpr double same_day_yield = 0.05;  // the largest dividend that is recognized on the day of a split

std::optional<std::size_t> action_column(const TableFile& table, std::string_view names) {
  for (std::size_t i = 0; i < table.written().size(); ++i)
    if (table.header()[i] != "close" && place_among(names, name_key(table.written()[i])) != std::string_view::npos) return i;
  return std::nullopt;
}

// The amount with the fewest decimals, but at least two, that lies within `tolerance` of `value`.
Money shortest_amount(double value, double tolerance) {
  std::int64_t scale = 100;
  const auto rounded = [&] { return std::round(value * static_cast<double>(scale)); };
  while (scale < 1'000'000'000 && std::abs(rounded() / static_cast<double>(scale) - value) > tolerance) scale *= 10;
  return Money::from_units(static_cast<Int128>(rounded()) * (Money::whole(1).units() / scale));
}

std::optional<SplitRatio> split_in(const TableFile& table, std::size_t column) {
  const auto ratio = ratio_in_cell(table, column);
  return ratio && ratio->new_shares == ratio->old_shares ? std::nullopt : ratio;
}

Money dividend_in(const TableFile& table, std::size_t column) {
  if (table.blank(column)) return {};
  const Written<Money> amount = table.measurement(column);
  if (amount.value < Money{})
    table.fail(InputProblem::out_of_range, table.written()[column] + ": " + amount.text() + " is negative. Correct the dividend");
  const double value = approximate_value(amount.value);
  return amount.decimals <= 9 ? amount.value : shortest_amount(value, value * 1e-7);
}

// The run itself reports an invalid row, if it gets that far.
bool next_valid_row(BarRows& rows, BarRow& row) try { return rows.next(row); } catch (const TextFileError&) {
  return false;
}

// A fund's dividend at Yahoo may include its capital gain. The fall of the price decides.
void add_capital_gain(PriceHistory::Row& row, Money gain, double previous_close) {
  const bool included =
      row.dividend >= gain && previous_close - row.close < approximate_value(row.dividend) + approximate_value(gain) / 2;
  row.other_dividend = approximate_value(included ? row.dividend + gain : row.dividend);
  if (!included) row.dividend += gain;
}

// Prices in won or yen are written without decimals. A smaller price has only lost its trailing zeros.
void read_adjusted_close(PriceHistory::Row& row, const Written<Money>& written, double unit) {
  const double value = approximate_value(written.value);
  if (value <= 0 || row.close <= 0) return;
  row.factor = value * unit / row.close;
  row.error = 0.5 * std::pow(10.0, -std::max(written.decimals, value < 1'000 ? 2 : 0)) / value;
}

bool is_mapped_to(const TableFile& table, std::string_view key, std::string_view value) {
  const ColumnMapping mapping(table.options().columns);
  return mapping.of(key) && *mapping.of(key) == value;
}

}  // namespace

bool PriceHistory::has_action_columns(const TableFile& table) {
  return action_column(table, adjusted_close_names) || action_column(table, dividend_names) || action_column(table, split_names);
}

PriceHistory::PriceHistory(BarRows& rows, bool at_end, std::int64_t length_ns, bool with_columns) : bar_ns_(length_ns) {
  const TableFile& table = rows.table();
  const auto find = [&](std::string_view key, std::string_view names) {
    return with_columns && !is_mapped_to(table, key, "none") ? action_column(table, names) : std::nullopt;
  };
  const auto adjusted = find("adj_close", adjusted_close_names), dividends = find("dividends", dividend_names);
  const auto splits = find("splits", split_names), gains = dividends ? find("dividends", "capitalgains") : std::nullopt;
  const bool pence = is_mapped_to(table, "prices", "pence");
  const int dividend_divisor =
      is_mapped_to(table, "dividends", "pence") || (pence && !is_mapped_to(table, "dividends", "pounds")) ? 100 : 1;
  const auto cash_in = [&](std::optional<std::size_t> column) {
    const Money cash = column ? dividend_in(table, *column) : Money{};
    return dividend_divisor == 1 ? cash : Money::from_units(cash.units() / dividend_divisor);
  };
  has_dividends_ = dividends.has_value();
  has_splits_ = splits.has_value();
  from_yfinance_ =
      dividends && name_key(table.written()[*dividends]) == "dividends" && adjusted == action_column(table, adjusted_close_names);
  for (const auto& column : {dividends && splits ? std::nullopt : adjusted, dividends, splits})
    if (column) columns_ += (columns_.empty() ? "" : ", ") + table.written()[*column];

  Row pending;  // the actions of rows without a price belong to the next bar
  for (BarRow bar; next_valid_row(rows, bar);) {
    pending.dividend += cash_in(dividends);
    if (const auto split = splits ? split_in(table, *splits) : std::nullopt) pending.split = split;
    if (!bar.priced) continue;
    Row row = std::exchange(pending, {});
    row.opened_at = {span_of(bar, at_end, length_ns).start};
    row.open = approximate_value(bar.prices[0].value);
    row.close = approximate_value(bar.prices[3].value);
    row.line = table.line();
    if (adjusted && !table.blank(*adjusted)) read_adjusted_close(row, table.measurement(*adjusted), pence ? 0.01 : 1);
    if (const Money gain = cash_in(gains); gain != Money{} && !rows_.empty()) add_capital_gain(row, gain, rows_.back().close);
    if (!rows_.empty() && row.split && row.split == rows_.back().split)
      table.fail(InputProblem::doubt, table.written()[*splits] + " repeats the previous row's ratio, so it looks cumulative. " +
                                          "Rename the column, or pass --columns splits=none to ignore it");
    if (!rows_.empty()) infer_from_adjusted_close(rows_.back(), row);
    rows_.push_back(row);
  }
}

// On an ex-date the factor grows by the split's ratio, and by close / (close - dividend) of the day before.
void PriceHistory::infer_from_adjusted_close(const Row& before, Row& row) const {
  if (before.factor == 0 || row.factor == 0) return;
  const double growth = row.factor / before.factor, error = before.error + row.error + vendor_noise;
  const double yield_listed = approximate_value(row.dividend) / before.close;
  if (!row.split && yield_listed > 0 && std::abs(growth * (1 - yield_listed) - 1) < same_day_yield) return;
  double split = 1;
  if (growth >= evident_split || growth <= 1 / evident_split) {
    std::optional<SplitRatio> ratio = row.split;
    if (!has_splits_) ratio = share_ratio_near(growth, std::min(2 * error, 0.01), 20);
    if (!has_splits_ && !ratio) ratio = share_ratio_near(growth / (1 + same_day_yield / 2), same_day_yield / 2, 2);
    if (ratio) split = ratio->factor();
    row.split = ratio;
  } else if (row.split && std::abs(growth / row.split->factor() - 1) < std::abs(growth - 1)) {
    split = row.split->factor();
  }
  const double yield = 1 - split / growth, close = before.close / split;
  if (!has_dividends_ && yield > std::max(2 * error, 2e-5)) row.dividend = shortest_amount(close * yield, close * error);
}

// A bar that opens at 15:00 or later is the next day's session, as in FX and futures.
Time PriceHistory::session_open(Time midnight) const {
  constexpr std::int64_t evening_ns = 15 * 3'600 * ns_per_s;
  const auto row = std::ranges::lower_bound(rows_, midnight + (evening_ns - ns_per_day), {}, &Row::opened_at);
  return row != rows_.end() && row->opened_at < midnight + evening_ns ? row->opened_at : midnight;
}

std::vector<AccountFact> PriceHistory::actions() const {
  std::vector<AccountFact> facts;
  for (const Row& row : rows_) {
    if (row.split) {
      facts.push_back({FactKind::split, row.opened_at});
      facts.back().new_shares = row.split->new_shares;
      facts.back().old_shares = row.split->old_shares;
    }
    if (row.dividend == Money{}) continue;
    facts.push_back({FactKind::dividend, row.opened_at});
    facts.back().per_unit = row.dividend;
  }
  return facts;
}

}  // namespace tally
