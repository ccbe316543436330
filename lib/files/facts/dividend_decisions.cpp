// Heuristics that decide whether prices are already adjusted for each dividend, for files without a usable adjusted close. Raw
// prices fall by the dividend on its ex-date, and are multiples of the exchange's tick size (the tick grid). Adjusted prices show
// neither pattern.
#include <algorithm>
#include <array>
#include <cmath>
#include <set>

#include "files/facts/ex_dates.hpp"

namespace tally {
namespace {

constexpr double dividend_volatility_floor = 5e-4;  // prices that move less are synthetic or pegged

// The log-likelihood ratio of raw against adjusted prices, if moves are normally distributed.
double raw_price_score(const ExDates& dates, std::size_t row) {
  const double before = dates.price_before(row), noise = std::max(dates.volatility(), dividend_volatility_floor);
  const double yield = dates.by_row.at(row).dividend() / before, fall = 1 - dates.price_after(row) / before;
  return yield * (std::clamp(fall, -2 * noise, yield + 2 * noise) - yield / 2) / (noise * noise);
}

// Whether most closes of these rows are multiples of `tick`, also after undoing the later splits. The tolerance covers single
// precision.
bool is_on_grid(const ExDates& dates, std::size_t begin, std::size_t end, double tick, double scale = 1) {
  const auto fits = [&](double price) {
    return std::abs(std::remainder(price * scale, tick)) <= std::min(1e-5, tick / 100) + price * 1e-7;
  };
  std::size_t count = 0;
  double later_splits = 1;
  for (std::size_t row = dates.rows.size(); row-- > begin;) {
    if (row < end && (fits(dates.rows[row].close) || fits(dates.rows[row].close * later_splits))) ++count;
    if (const auto split = dates.rows[row].split) later_splits *= split->factor();
  }
  return count * 2 > end - begin;
}

// Whether the closes before row `end` miss even the finest plausible tick size, which is below one cent for cheap shares.
bool is_off_every_grid(const ExDates& dates, std::size_t end) {
  const double price = dates.rows[end].close;
  return !is_on_grid(dates, 0, end, price < 50 ? 0.0001 : price < 500 ? 0.001 : 0.01);
}

// Whether closes are on a tick grid after the last ex-date, but not before it. That indicates adjusted prices, because vendors
// scale only the earlier ones.
bool is_on_grid_only_after(const ExDates& dates, std::size_t last) {
  constexpr std::size_t window = 30, rows_min = 8;
  const std::size_t begin = last - std::min(last, window), end = std::min(last + window, dates.rows.size());
  if (last - begin < rows_min || end - last < rows_min) return false;
  const auto varies = [&](const PriceHistory::Row& row) { return row.close != dates.rows[last].close; };
  const bool moves = std::ranges::any_of(std::span(dates.rows).subspan(last, end - last), varies);
  const auto changes = [&](double tick) { return is_on_grid(dates, last, end, tick) && !is_on_grid(dates, begin, last, tick); };
  return moves && std::ranges::any_of(std::array{0.01, 0.05, 1.0, 10.0}, changes);
}

// Whether undoing the adjustment for the last dividend puts the closes back on the tick grid. That does not happen by chance.
bool unadjusts_to_grid(const ExDates& dates, const std::vector<std::size_t>& ex_rows) {
  constexpr std::size_t window = 30, prices_min = 5;
  const std::size_t last = ex_rows.back();
  const std::size_t begin = std::max(last - std::min(last, window), ex_rows.size() > 1 ? ex_rows[ex_rows.size() - 2] : 0);
  std::set<double> closes;
  for (std::size_t row = begin; row < last; ++row) closes.insert(dates.rows[row].close);
  const double scale = 1 + dates.by_row.at(last).dividend() / dates.price_before(last);
  const auto restores = [&](double tick) {
    return *closes.rbegin() < tick * 2e5 && !is_on_grid(dates, begin, last, tick) && is_on_grid(dates, begin, last, tick, scale);
  };
  return closes.size() >= prices_min && std::ranges::any_of(std::array{0.001, 0.005, 0.01, 0.05, 1.0, 10.0}, restores);
}

// Whether the file looks like yfinance's default download, which is adjusted. It has no adjusted close, or one that equals the
// close.
bool looks_like_adjusted_download(const ExDates& dates) {
  const auto repeats_close = [](const PriceHistory::Row& row) { return std::abs(row.factor - 1) < 1e-6; };
  return dates.history.bar_ns() >= ns_per_day &&
         (dates.history.from_yfinance() || std::ranges::all_of(dates.rows, repeats_close));
}

struct DividendEvidence {
  std::vector<std::size_t> rows{};
  double score = 0;         // above zero for raw prices
  double yield = 0;         // the sum within the period
  double partial_fall = 0;  // above zero if prices lose more than a third of the dividends at once
  double slow_fall = 0;     // above zero if prices lose more than half of the dividends by the close after the ex-date
};

DividendEvidence dividend_evidence(const ExDates& dates) {
  constexpr double score_max = 4;  // cap per ex-date, because one may coincide with news
  DividendEvidence evidence;
  for (const auto& [row, date] : dates.by_row) {
    if (date.dividends.empty()) continue;
    evidence.rows.push_back(row);
    evidence.score += std::clamp(raw_price_score(dates, row), -score_max, score_max);
    const double later_close = dates.rows[row + 1 == dates.rows.size() || dates.by_row.contains(row + 1) ? row : row + 1].close;
    evidence.partial_fall += 1 - (dates.price_after(row) + date.dividend() / 3) / dates.price_before(row);
    evidence.slow_fall += 1 - (later_close + date.dividend() / 2) / dates.price_before(row);
    if (dates.is_in_period(row)) evidence.yield += date.dividend() / dates.price_before(row);
  }
  return evidence;
}

void report_ambiguous_dividends(ExDates& dates, const DividendEvidence& evidence, const std::string& observation) {
  constexpr double negligible_yield = 0.01;
  if (evidence.yield < negligible_yield) return;
  const std::size_t row = *std::ranges::find_if(evidence.rows, [&](std::size_t one) { return dates.is_in_period(one); });
  const ExDate& date = dates.by_row.at(row);
  dates.report_mismatch(
      row,
      date.dividends.front()->origin + ": the dividend is " + approximate_text(date.dividend()) + " and " + dates.move_text(row) +
          ". " + observation,
      "If the prices include the dividends, as by default in yfinance, pass --adjusted all. If they include only splits, "
      "pass --adjusted splits. If they are raw, pass --adjusted none");
}

bool includes_most_dividends(ExDates& dates, const DividendEvidence& evidence, bool has_raw_split) {
  constexpr double likely_score = 2, certain_score = 7;
  if (unadjusts_to_grid(dates, evidence.rows)) return true;
  if (evidence.score >= certain_score) return false;
  if ((evidence.score < likely_score || looks_like_adjusted_download(dates)) &&
      is_on_grid_only_after(dates, evidence.rows.back()))
    return true;
  if (!looks_like_adjusted_download(dates)) {
    if (evidence.score <= -certain_score && dates.volatility() > dividend_volatility_floor && !dates.has_long_bars())
      report_ambiguous_dividends(dates, evidence, "The prices do not fall on the ex-dates");
    return false;
  }
  const bool off_grid = dates.history.from_yfinance() && is_off_every_grid(dates, evidence.rows.back());
  if (off_grid && evidence.score < likely_score) return true;
  if (has_raw_split && !off_grid && evidence.score > -likely_score) return false;  // no vendor adjusts for dividends alone
  const auto is_certain = [&](std::size_t row) { return std::abs(raw_price_score(dates, row)) >= certain_score; };
  const bool weak = (off_grid || std::abs(evidence.score) < likely_score) && !std::ranges::all_of(evidence.rows, is_certain);
  const bool is_contradicted = evidence.score < 0 && std::max(evidence.partial_fall, evidence.slow_fall) > 0 &&
                               dates.volatility() > dividend_volatility_floor;
  if (weak || is_contradicted)
    report_ambiguous_dividends(dates, evidence, "The file does not show whether its prices include the dividends");
  return evidence.score < 0;
}

}  // namespace

void decide_dividends(ExDates& dates, std::span<SourcedFact> facts) {
  constexpr double conclusive_score = 18;  // the score of a six-sigma dividend if the price drops by all or none of it
  const DividendEvidence evidence = dividend_evidence(dates);
  if (evidence.rows.empty()) return;
  const auto is_raw_split = [&](const SourcedFact& one) {
    const std::size_t row = ex_row_of(dates.history, one.fact.effective_at);
    return one.fact.kind == FactKind::split && !one.already_adjusted && row > 0 && row < dates.history.rows().size();
  };
  const bool is_adjusted = includes_most_dividends(dates, evidence, std::ranges::any_of(facts, is_raw_split));
  for (SourcedFact& one : facts)
    if (one.fact.kind == FactKind::dividend) one.already_adjusted = is_adjusted;
  if (!is_adjusted && !looks_like_adjusted_download(dates)) return;
  for (const std::size_t row : evidence.rows) {
    const double score = raw_price_score(dates, row), yield = dates.by_row.at(row).dividend() / dates.price_before(row);
    if (std::abs(score) < conclusive_score || (score < 0 && dates.deepest_fall(row) > yield / 2)) continue;
    for (SourcedFact* dividend : dates.by_row.at(row).dividends) dividend->already_adjusted = score < 0;
  }
  // A huge dividend without a price drop may be in pence instead. Treat it as unadjusted, so that check_against_prices() reports
  // it.
  if (is_on_grid_only_after(dates, evidence.rows.back()) || is_off_every_grid(dates, evidence.rows.back())) return;
  for (const std::size_t row : evidence.rows)
    if (dates.by_row.at(row).dividend() > dates.price_before(row) / 3)
      for (SourcedFact* dividend : dates.by_row.at(row).dividends) dividend->already_adjusted = false;
}

}  // namespace tally
