// Reads the opens and closes of a price file, together with its dividends and splits. If those have no column, they are inferred
// from changes in the adjustment factor (adjusted close / close).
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
constexpr double evident_split = 1.19;   // a smaller ratio looks like a price move or a dividend
constexpr double same_day_yield = 0.05;  // the largest dividend that is recognized on the day of a split

std::optional<std::size_t> action_column(const TableFile& table, std::string_view names) {
  for (std::size_t i = 0; i < table.written().size(); ++i)
    if (table.header()[i] != "close" && index_in_name_list(names, name_key(table.written()[i])) != std::string_view::npos)
      return i;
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

// Stops at an invalid row. The backtest reports that row itself, if it gets that far.
bool next_valid_row(BarRows& rows, BarRow& row) try { return rows.next(row); } catch (const TextFileError&) {
  return false;
}

// Yahoo's dividend for a fund may or may not include its capital gain. The size of the price drop shows which.
void add_capital_gain(PriceHistory::Row& row, Money gain, double previous_close) {
  const bool included =
      row.dividend >= gain && previous_close - row.close < approximate_value(row.dividend) + approximate_value(gain) / 2;
  row.other_dividend = approximate_value(included ? row.dividend + gain : row.dividend);
  if (!included) row.dividend += gain;
}

// The rounding error assumes at least two decimals for prices below 1,000, which may have lost trailing zeros. Larger prices,
// such as those in won or yen, may really have none.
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

PriceHistory::PriceHistory(BarRows& rows, bool at_end, std::int64_t length_ns, bool with_columns) {
  Reader reader(rows.table(), with_columns);
  std::vector<Row> all;
  for (BarRow bar; next_valid_row(rows, bar);)
    if (const auto row = reader.read(rows.table(), bar))
      all.emplace_back(*row).opened_at = {span_of(bar, at_end, length_ns).start};
  *this = reader.history_of(std::move(all), length_ns);
}

PriceHistory::Reader::Reader(const TableFile& table, bool with_columns) {
  const auto find = [&](std::string_view key, std::string_view names) {
    return with_columns && !is_mapped_to(table, key, "none") ? action_column(table, names) : std::nullopt;
  };
  adjusted_ = find("adj_close", adjusted_close_names);
  dividends_ = find("dividends", dividend_names);
  splits_ = find("splits", split_names);
  if (dividends_) gains_ = find("dividends", "capitalgains");
  prices_in_pence_ = is_mapped_to(table, "prices", "pence");
  dividends_in_pence_ =
      is_mapped_to(table, "dividends", "pence") || (prices_in_pence_ && !is_mapped_to(table, "dividends", "pounds"));
  prototype_.has_dividends_ = dividends_.has_value();
  prototype_.has_splits_ = splits_.has_value();
  prototype_.from_yfinance_ = dividends_ && name_key(table.written()[*dividends_]) == "dividends" &&
                              adjusted_ == action_column(table, adjusted_close_names);
  for (const auto& column : {dividends_ && splits_ ? std::nullopt : adjusted_, dividends_, splits_})
    if (column) prototype_.columns_ += (prototype_.columns_.empty() ? "" : ", ") + table.written()[*column];
}

Money PriceHistory::Reader::cash_in(const TableFile& table, std::optional<std::size_t> column) const {
  const Money cash = column ? dividend_in(table, *column) : Money{};
  return dividends_in_pence_ ? Money::from_units(cash.units() / 100) : cash;
}

double PriceHistory::Reader::approximate(Price price) {
  return approximate_value(Money::from_units(Int128{price.units()} * 1'000'000'000));
}

std::optional<PriceHistory::Row> PriceHistory::Reader::read(const TableFile& table, const BarRow& bar) {
  pending_.dividend += cash_in(table, dividends_);
  if (const auto split = splits_ ? split_in(table, *splits_) : std::nullopt) pending_.split = split;
  if (!bar.priced) return std::nullopt;
  Row row = std::exchange(pending_, {});
  row.open = bar.plain ? approximate(bar.plain->prices[0]) : approximate_value(bar.prices[0].value);
  row.close = bar.plain ? approximate(bar.plain->prices[3]) : approximate_value(bar.prices[3].value);
  row.line = table.line();
  if (adjusted_ && !table.blank(*adjusted_)) read_adjusted_close(row, table.measurement(*adjusted_), prices_in_pence_ ? 0.01 : 1);
  if (const Money gain = cash_in(table, gains_); gain != Money{} && previous_) add_capital_gain(row, gain, previous_->close);
  if (previous_ && row.split && row.split == previous_->split)
    table.fail(InputProblem::doubt, table.written()[*splits_] + " repeats the previous row's ratio, so it looks cumulative. " +
                                        "Rename the column, or pass --columns splits=none to ignore it");
  if (previous_) prototype_.infer_from_adjusted_close(*previous_, row);
  previous_ = row;
  return row;
}

PriceHistory PriceHistory::Reader::history_of(std::vector<Row> rows, std::int64_t length_ns) const {
  PriceHistory history = prototype_;
  history.rows_ = std::move(rows);
  history.bar_ns_ = length_ns;
  return history;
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
