#include "files/facts/price_history.hpp"

#include <algorithm>
#include <cmath>

#include "files/tables/table_file.hpp"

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

double approximate(Money value) { return static_cast<double>(value.units()) / 1e18; }

// The amount with the fewest decimals, but at least two, that lies within `tolerance` of `value`.
Money shortest_amount(double value, double tolerance) {
  std::int64_t scale = 100;
  const auto rounded = [&] { return std::round(value * static_cast<double>(scale)); };
  while (scale < 1'000'000'000 && std::abs(rounded() / static_cast<double>(scale) - value) > tolerance) scale *= 10;
  return Money::from_units(static_cast<Int128>(rounded()) * (Money::whole(1).units() / scale));
}

std::optional<SplitRatio> split_in(const TableFile& table, std::size_t column) {
  if (table.blank(column)) return std::nullopt;
  std::optional<SplitRatio> ratio = parse_share_ratio(table.cell(column));
  if (ratio) return ratio->new_shares == ratio->old_shares ? std::nullopt : ratio;
  const Written<Money> factor = table.measurement(column);
  if (factor.value == Money{} || factor.value == Money::whole(1)) return std::nullopt;
  const double value = approximate(factor.value);
  const double rounding = factor.decimals < 4 ? 1e-9 : std::pow(10.0, -std::min(factor.decimals, 6)) / value;
  ratio = share_ratio_near(value, rounding, 10'000);
  if (!ratio)
    table.fail(InputProblem::out_of_range, table.written()[column] + ": " + factor.text() +
                                               " is not a valid split ratio. Write new shares per old share, or 0 for no split");
  return ratio;
}

Money dividend_in(const TableFile& table, std::size_t column) {
  if (table.blank(column)) return {};
  const Written<Money> amount = table.measurement(column);
  if (amount.value < Money{})
    table.fail(InputProblem::out_of_range, table.written()[column] + ": " + amount.text() + " is negative. Correct the dividend");
  const double value = approximate(amount.value);
  return amount.decimals <= 9 ? amount.value : shortest_amount(value, value * 1e-7);
}

// The run itself reports an invalid row, if it gets that far.
bool next_valid_row(BarRows& rows, BarRow& row) try { return rows.next(row); } catch (const TextFileError&) {
  return false;
}

// If yfinance has adjusted all prices, Adj Close is missing or repeats Close, and closes before a dividend are not whole cents.
bool looks_adjusted_for_dividends(const PriceHistory& history) {
  const auto differs = [](const PriceHistory::Row& row) {
    return row.factor != 0 && std::abs(row.factor - 1) > row.error + vendor_noise;
  };
  if (!history.from_yfinance() || std::ranges::any_of(history.rows(), differs)) return false;
  std::size_t seen = 0, whole_cents = 0;
  double later_splits = 1;
  bool before_dividend = false;
  const auto is_whole_cents = [](double price) { return std::abs(price * 100 - std::round(price * 100)) <= 1e-3 + price * 2e-5; };
  for (auto row = history.rows().rbegin(); row != history.rows().rend(); ++row) {
    seen += before_dividend;
    whole_cents += before_dividend && (is_whole_cents(row->close) || is_whole_cents(row->close * later_splits));
    before_dividend = before_dividend || row->dividend != Money{};
    if (row->split) later_splits *= row->split->factor();
  }
  return whole_cents * 2 < seen;
}

}  // namespace

bool PriceHistory::has_action_columns(const TableFile& table) {
  return action_column(table, adjusted_close_names) || action_column(table, dividend_names) || action_column(table, split_names);
}

PriceHistory::PriceHistory(BarRows& rows, bool at_end, std::int64_t length_ns, bool with_columns) {
  const TableFile& table = rows.table();
  const auto find = [&](std::string_view names) { return with_columns ? action_column(table, names) : std::nullopt; };
  const auto adjusted = find(adjusted_close_names), dividends = find(dividend_names), splits = find(split_names);
  has_dividends_ = dividends.has_value();
  has_splits_ = splits.has_value();
  from_yfinance_ = dividends && name_key(table.written()[*dividends]) == "dividends";
  for (const auto& column : {dividends && splits ? std::nullopt : adjusted, dividends, splits})
    if (column) columns_ += (columns_.empty() ? "" : ", ") + table.written()[*column];

  Row pending;  // the actions of rows without a price belong to the next bar
  for (BarRow bar; next_valid_row(rows, bar);) {
    if (dividends) pending.dividend += dividend_in(table, *dividends);
    if (const auto split = splits ? split_in(table, *splits) : std::nullopt) pending.split = split;
    if (!bar.priced) continue;
    Row row = std::exchange(pending, {});
    row.opened_at = {span_of(bar, at_end, length_ns).start};
    row.open = approximate(bar.prices[0].value);
    row.close = approximate(bar.prices[3].value);
    if (adjusted && !table.blank(*adjusted) && row.close > 0) {
      const Written<Money> written = table.measurement(*adjusted);
      row.factor = std::max(approximate(written.value) / row.close, 0.0);
      row.error = row.factor > 0 ? 0.5 * std::pow(10.0, -std::max(written.decimals, 2)) / approximate(written.value) : 0;
    }
    if (!rows_.empty() && row.split && row.split == rows_.back().split)
      table.fail(InputProblem::doubt, table.written()[*splits] + " repeats the previous row's ratio, so it looks cumulative. " +
                                          "Rename the column, or pass --adjusted all to ignore it");
    if (!rows_.empty()) infer_from_adjusted_close(rows_.back(), row);
    rows_.push_back(row);
  }
}

// On an ex-date the factor grows by the split's ratio, and by close / (close - dividend) of the day before.
void PriceHistory::infer_from_adjusted_close(const Row& before, Row& row) const {
  if (before.factor == 0 || row.factor == 0) return;
  const double growth = row.factor / before.factor, error = before.error + row.error + vendor_noise;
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

PriceAdjustment PriceHistory::adjustment(std::span<const AccountFact> facts) const {
  double largest = 0;
  bool jumps = true;
  for (const AccountFact& fact : facts) {
    if (fact.kind != FactKind::split || fact.new_shares <= 0 || fact.old_shares <= 0) continue;
    const auto after = std::ranges::lower_bound(rows_, fact.effective_at, {}, &Row::opened_at);
    if (after == rows_.begin() || after == rows_.end() || after->open <= 0 || std::prev(after)->close <= 0) continue;
    const double expected = std::log(SplitRatio{fact.new_shares, fact.old_shares}.factor());
    if (std::abs(expected) <= largest) continue;
    largest = std::abs(expected);
    const double observed = std::log(std::prev(after)->close / after->open);
    jumps = std::abs(observed - expected) < std::abs(observed);
  }
  if (largest > 0 && jumps) return PriceAdjustment::none;
  if (looks_adjusted_for_dividends(*this)) return PriceAdjustment::all;
  return jumps ? PriceAdjustment::none : PriceAdjustment::splits;
}

}  // namespace tally
