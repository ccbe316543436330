// Checks of listed dividends and spin-offs against a price file's adjusted close and its actual price moves. A "step" is a change
// in the ratio of adjusted close to close, which marks an ex-date.
#include <algorithm>
#include <cmath>

#include "files/facts/ex_dates.hpp"

namespace tally {
namespace {

// The dividend that a step of the adjusted close implies.
struct ImpliedDividend {
  double amount = 0;      // if the vendor adjusts by dividend / previous close, as Yahoo does
  double reinvested = 0;  // if the vendor reinvests at the ex-date's close, as CRSP does
  double rounding = 0;

  bool is_step() const { return std::abs(amount) > rounding; }
  bool matches(double listed, double tolerance) const {
    const double margin = rounding + listed * tolerance;
    return listed >= std::min(amount, reinvested) - margin && listed <= std::max(amount, reinvested) + margin;
  }
};

// Returns nullopt on the date of a spin-off, because vendors value spin-offs in different ways.
std::optional<ImpliedDividend> implied_dividend(const ExDates& dates, std::size_t row) {
  std::optional<double> growth = dates.factor_growth(row);
  if (!growth) return std::nullopt;
  if (const auto date = dates.by_row.find(row); date != dates.by_row.end()) {
    if (!date->second.distributions.empty()) return std::nullopt;
    // A vendor that has missed a split in the close may have missed it in the adjusted close too.
    const double expected = 1 - date->second.dividend() / dates.price_before(row), ratio = date->second.booked_ratio();
    if (std::abs(ratio / *growth - expected) < std::abs(1 / *growth - expected)) *growth /= ratio;
  }
  const double before = dates.price_before(row), error = dates.rows[row - 1].error + dates.rows[row].error;
  return ImpliedDividend{before * (1 - 1 / *growth), dates.rows[row].close * (*growth - 1), before * (2 * error + 2e-5)};
}

// Whether the adjusted close is consistent with a dividend of `amount`. Weekly and monthly bars get more tolerance, because the
// adjustment may appear in an adjacent row and be based on a close that is not in the file.
bool adjusted_close_confirms(const ExDates& dates, std::size_t row, double amount) {
  const std::size_t row_tolerance = dates.has_long_bars() ? 1 : 0;
  for (std::size_t other = row - row_tolerance; other <= row + row_tolerance; ++other)
    if (const auto implied = implied_dividend(dates, other);
        !implied || implied->matches(amount, row_tolerance > 0 ? 0.35 : 0.05))
      return true;
  return false;
}

// Vendors confuse pence and pounds in either column. If the two figures differ by a factor of 100, the actual price drop decides
// which is right. Resolved rows are removed from `differing`. `scale` is the implied dividend divided by the listed one.
void resolve_pence_mismatches(ExDates& dates, std::vector<std::size_t>& differing, double scale) {
  constexpr double conspicuous_yield = 0.08;
  std::vector<std::size_t> rows;
  double yields = 0, price_drops = 0;
  for (const std::size_t row : differing) {
    const double listed = dates.by_row.at(row).dividend();
    const auto implied = implied_dividend(dates, row);
    if (!implied || !implied->is_step() || !implied->matches(listed * scale, 0.05)) continue;
    rows.push_back(row);
    yields += std::max(listed, listed * scale) / dates.price_before(row);
    price_drops += 1 - dates.price_after(row) / dates.price_before(row);
  }
  const auto count = static_cast<double>(rows.size());
  const bool larger_amount_fits = price_drops > yields / 2 && yields > 2 * dates.volatility() * std::sqrt(count);
  if (!larger_amount_fits && !(price_drops < yields / 4 && yields > conspicuous_yield * count)) return;
  const bool uses_implied_amount = larger_amount_fits == (scale > 1);
  const ExDate& first = dates.by_row.at(rows.front());
  dates.note(first.dividends.front()->origin + ": the dividend is " + approximate_text(first.dividend()) +
             ", but the adjusted close implies " + approximate_text(first.dividend() * scale) +
             ". One is in pence and the other in pounds. " + "The prices confirm the " +
             (uses_implied_amount ? "adjusted close" : "dividend") + ", which is used for all such rows");
  // Yahoo is late in adjusting for the newest dividend, which is then in pence like the others.
  const std::size_t last = differing.back();
  const double last_yield = dates.by_row.at(last).dividend() / dates.price_before(last);
  if (uses_implied_amount && scale < 1 && last > rows.back() &&
      !implied_dividend(dates, last).value_or(ImpliedDividend{}).is_step() && last_yield > conspicuous_yield &&
      dates.deepest_fall(last) < last_yield / 4) {
    rows.push_back(last);
    dates.note(dates.where(last) + ": the adjusted close lacks this dividend. It is read as pence, like the earlier ones");
  }
  for (const std::size_t row : rows)
    for (SourcedFact* one : dates.by_row.at(row).dividends) {
      const Int128 units = one->fact.per_unit.value_or(Money{}).units();
      if (uses_implied_amount) one->fact.per_unit = Money::from_units(scale > 1 ? units * 100 : units / 100);
    }
  std::erase_if(differing, [&](std::size_t row) { return std::ranges::binary_search(rows, row); });
}

// Detects dividends in another currency than the prices, which all differ from the implied ones by about the exchange rate. An
// integer factor suggests a split or a double adjustment instead.
void resolve_currency_mismatches(ExDates& dates, std::vector<std::size_t>& differing) {
  const auto paid = std::ranges::count_if(dates.by_row, [](const auto& date) { return !date.second.dividends.empty(); });
  if (differing.size() < 2 || std::ssize(differing) * 4 < paid * 3 || dates.has_long_bars() || dates.settings.declared) return;
  std::vector<double> rates;
  double listed_error = 0, implied_error = 0;
  for (const std::size_t row : differing) {
    const ExDate& date = dates.by_row.at(row);
    const auto implied = implied_dividend(dates, row);
    if (!implied || implied->amount <= implied->rounding || !date.dividends.front()->from_prices) return;
    rates.push_back(implied->amount / date.dividend());
    const double before = dates.price_before(row), fall = before - dates.price_after(row);
    listed_error += (fall - date.dividend()) / before;
    implied_error += (fall - implied->amount) / before;
  }
  const auto is_near_integer = [](double rate) {
    return std::abs(std::remainder(std::max(rate, 1 / rate), 1)) < 0.02 || std::abs(std::max(rate, 1 / rate) - 100) < 5;
  };
  const auto [low, high] = std::ranges::minmax(rates);
  const double noise = dates.volatility() * std::sqrt(static_cast<double>(rates.size()));
  if (high > 1.6 * low || (low < 1 && high > 1) || std::ranges::all_of(rates, is_near_integer) ||
      std::abs(implied_error) > std::abs(listed_error) + 2 * noise)
    return;
  dates.note(dates.settings.file + ": the adjusted close implies " + approximate_text(low) + " to " + approximate_text(high) +
             " times the listed dividends, so they seem to be in another currency. The amounts of the adjusted close are used");
  for (std::size_t i = 0; i < differing.size(); ++i)
    for (SourcedFact* one : dates.by_row.at(differing[i]).dividends)
      one->fact.per_unit =
          Money::from_units(Int128{std::llround(approximate_value(*one->fact.per_unit) * rates[i] * 1e6)} * 1'000'000'000'000);
  differing.clear();
}

void report_difference(ExDates& dates, std::size_t row, const std::string& origin, double listed, bool in_column) {
  const ImpliedDividend implied = implied_dividend(dates, row).value_or(ImpliedDividend{});
  const std::string problem = origin + ": the dividend is " + approximate_text(listed) + ", but the adjusted close implies " +
                              approximate_text(implied.is_step() ? implied.amount : 0) + ", and " + dates.move_text(row);
  if (dates.tolerates(row, listed - implied.amount, problem)) return;
  dates.report_mismatch(row, problem,
                        std::string("Correct the row, or pass --columns adj_close=none to ignore the adjusted close") +
                            (in_column && implied.amount > -implied.rounding
                                 ? ". To derive the dividends from it instead, pass --columns dividends=none"
                                 : ""));
}

void check_unlisted_steps(ExDates& dates) {
  constexpr double yield_min = 0.002;
  const auto pays = [&](std::size_t row) { return dates.by_row.contains(row) && !dates.by_row.at(row).dividends.empty(); };
  for (std::size_t row = 1; row < dates.rows.size(); ++row) {
    const auto implied = implied_dividend(dates, row);
    if (!implied || std::abs(implied->amount) <= implied->rounding + yield_min * dates.price_before(row)) continue;
    if (pays(row) || (dates.has_long_bars() && (row == 1 || pays(row - 1) || pays(row + 1)))) continue;
    report_difference(dates, row, dates.where(row), 0, dates.history.has_column_of(FactKind::dividend));
  }
}

// Warns if the price drops by about 100 times the dividend, which suggests mixed pounds and pence. The adjusted close may have
// the same error. This is only a note, because the drop could be a coincidence.
void note_hundredfold_fall(const ExDates& dates, std::size_t row, double dividend) {
  const double fall = dates.price_before(row) - dates.price_after(row);
  if (fall < std::max(4 * dates.volatility(), 0.01) * dates.price_before(row) || std::abs(fall / dividend - 100) > 40) return;
  dates.note(dates.where(row) + ": " + dates.move_text(row) + ", which is about 100 times the dividend of " +
             approximate_text(dividend) +
             ". If that is in pounds and the price in pence, the results are too low. Correct the dividend");
}

// Vendors repeat a dividend a few days later, sometimes at another exchange rate, and adjust for both. A fund that pays daily or
// weekly has further dividends nearby, and two real payments make the price fall twice.
void check_repeated_dividends(ExDates& dates) {
  constexpr std::int64_t repeat_days_max = 7, schedule_days_max = 14;
  constexpr double amount_tolerance = 0.1;
  std::vector<std::size_t> rows;
  for (const auto& [row, date] : dates.by_row)
    if (!date.dividends.empty() && !date.dividends.front()->already_adjusted) rows.push_back(row);
  const auto follows_within = [&](std::size_t i, std::int64_t days) {
    return i > 0 && i < rows.size() &&
           dates.rows[rows[i]].opened_at - dates.rows[rows[i - 1]].opened_at < days * ns_per_day + ns_per_day / 2;
  };
  const auto evidently_falls = [&](std::size_t row) {
    const double before = dates.price_before(row);
    return before - dates.price_after(row) > std::max(dates.by_row.at(row).dividend() / 2, 2 * dates.volatility() * before);
  };
  for (std::size_t i = 1; i < rows.size(); ++i) {
    if (!follows_within(i, repeat_days_max)) continue;
    if (follows_within(i - 1, schedule_days_max) || follows_within(i + 1, schedule_days_max)) continue;
    const ExDate &first = dates.by_row.at(rows[i - 1]), &second = dates.by_row.at(rows[i]);
    if (std::abs(second.dividend() - first.dividend()) > amount_tolerance * first.dividend()) continue;
    if (evidently_falls(rows[i - 1]) && evidently_falls(rows[i])) continue;
    dates.report_mismatch(rows[i],
                          second.dividends.front()->origin + ": the dividend of " + approximate_text(second.dividend()) +
                              " seems to repeat that of " + approximate_text(first.dividend()) + " at " +
                              first.dividends.front()->origin + ". On the first date " + dates.move_text(rows[i - 1]) +
                              ", and on the second " + dates.move_text(rows[i]),
                          std::string(second.dividends.front()->from_prices && !dates.history.has_column_of(FactKind::dividend)
                                          ? "List the real dividends in a file for --facts"
                                          : "Remove the wrong dividend") +
                              (dates.factor_growth(rows[i]) ? " and pass --columns adj_close=none" : "") +
                              ". To book both, pass --adjusted none (raw prices) or --adjusted splits");
  }
}

}  // namespace

bool check_against_adjusted_close(ExDates& dates) {
  bool has_steps = false;
  for (std::size_t row = 1; row < dates.rows.size() && !has_steps; ++row)
    has_steps = implied_dividend(dates, row).value_or(ImpliedDividend{}).is_step();
  if (!has_steps) return false;
  std::vector<std::size_t> differing;
  for (const auto& [row, date] : dates.by_row) {
    const double other = dates.rows[row].other_dividend;
    if (date.dividends.empty() || (other > 0 && adjusted_close_confirms(dates, row, other))) continue;
    if (!adjusted_close_confirms(dates, row, date.dividend())) differing.push_back(row);
  }
  for (const double scale : {0.01, 100.0}) resolve_pence_mismatches(dates, differing, scale);
  resolve_currency_mismatches(dates, differing);
  for (const std::size_t row : differing) {
    const ExDate& date = dates.by_row.at(row);
    report_difference(dates, row, date.dividends.front()->origin, date.dividend(), date.dividends.front()->from_prices);
  }
  check_unlisted_steps(dates);
  return true;
}

void check_against_prices(ExDates& dates) {
  const double yield_max = dates.has_long_bars() ? 0.5 : 0.15;
  for (const auto& [row, date] : dates.by_row) {
    const double close = dates.rows[row - 1].close / date.booked_ratio();
    const double dividend = date.dividends.empty() || date.dividends.front()->already_adjusted ? 0 : date.dividend();
    const double paid = dividend + date.distributed(), fall = close - (1 - dates.deepest_fall(row)) * dates.price_before(row);
    if (dividend > 0 && dates.is_in_period(row)) note_hundredfold_fall(dates, row, dividend);
    if (paid < yield_max * close || fall > paid / 4) continue;
    const SourcedFact& first = *(dividend > 0 ? date.dividends : date.distributions).front();
    const bool inferred = first.from_prices && !dates.history.has_column_of(FactKind::dividend);
    const std::string remedy = inferred        ? "To ignore the adjusted close, pass --columns adj_close=none"
                               : dividend == 0 ? "If the prices include it, remove the row"
                               : first.from_prices && dates.factor_growth(row)
                                   ? "If the dividends are in pence, pass --columns dividends=pence,adj_close=none"
                                   : "If the dividends are in pence, pass --columns dividends=pence";
    dates.report_mismatch(row,
                          first.origin + ": " + approximate_text(paid) + " per share is paid out, but " + dates.move_text(row),
                          remedy + ". To book it anyway, pass --adjusted none (raw prices) or --adjusted splits");
  }
  check_repeated_dividends(dates);
}

}  // namespace tally
