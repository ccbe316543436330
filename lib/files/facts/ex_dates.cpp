// Groups a product's splits, dividends and distributions by the price row of their ex-date, and collects their conflicts with the
// prices.
#include "files/facts/ex_dates.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <numeric>

#include "files/tables/problem_list.hpp"

namespace tally {
namespace {

// The standard deviation of returns, given their squares. It excludes moves above 30 % and the largest 2 % of the rest, which may
// be errors or unlisted actions.
double trimmed_deviation(std::vector<double> squares) {
  std::erase_if(squares, [](double square) { return square > 0.3 * 0.3; });
  if (squares.empty()) return 0;
  const auto end = squares.end() - std::ssize(squares) / 50;
  std::ranges::nth_element(squares, end);
  return std::sqrt(std::accumulate(squares.begin(), end, 0.0) / static_cast<double>(end - squares.begin()));
}

double value_per_new_share(const std::vector<SourcedFact*>& facts, double ratio) {
  double sum = 0;
  for (const SourcedFact* one : facts) {
    const AccountFact& fact = one->fact;
    const double value = fact.kind == FactKind::spin_off ? approximate_value(fact.price.value_or(Price{})) *
                                                               SplitRatio{fact.new_shares, fact.old_shares}.factor()
                                                         : approximate_value(fact.per_unit.value_or(Money{}));
    sum += fact.per_old_share ? value / ratio : value;
  }
  return sum;
}

}  // namespace

double ExDate::booked_ratio() const {
  double ratio = 1;
  for (const SourcedFact* split : splits)
    if (!split->already_adjusted) ratio *= SplitRatio{split->fact.new_shares, split->fact.old_shares}.factor();
  return ratio;
}

double ExDate::dividend() const { return value_per_new_share(dividends, booked_ratio()); }
double ExDate::distributed() const { return value_per_new_share(distributions, booked_ratio()); }

// With daily bars, an action up to 15 hours after a bar's open still belongs to that bar.
std::size_t ex_row_of(const PriceHistory& history, Time at) {
  const std::int64_t morning_ns = history.bar_ns() == ns_per_day ? ns_per_day * 15 / 24 - 1 : 0;
  const auto row = std::ranges::lower_bound(history.rows(), at + -morning_ns, {}, &PriceHistory::Row::opened_at);
  return static_cast<std::size_t>(row - history.rows().begin());
}

ExDates::ExDates(std::span<SourcedFact> facts, const PriceHistory& prices, const AdjustmentSettings& options)
    : history(prices), rows(prices.rows()), settings(options) {
  for (SourcedFact& one : facts) {
    const AccountFact& fact = one.fact;
    const std::size_t row = ex_row_of(history, fact.effective_at);
    if (row == 0 || row == rows.size() || std::min({rows[row - 1].close, rows[row].open, rows[row].close}) <= 0) continue;
    if (fact.kind == FactKind::split) by_row[row].splits.push_back(&one);
    if (fact.kind == FactKind::dividend && fact.per_unit > Money{}) by_row[row].dividends.push_back(&one);
    if (fact.kind == FactKind::spin_off || fact.kind == FactKind::return_of_capital) by_row[row].distributions.push_back(&one);
  }
  if (!by_row.empty()) measure_volatility();
}

void ExDates::measure_volatility() {
  std::vector<double> to_open, to_close;
  for (std::size_t row = 1; row < rows.size(); ++row) {
    const bool same_session = rows[row].opened_at - rows[row - 1].opened_at < ns_per_day / 3;
    if (same_session || rows[row - 1].close <= 0 || by_row.contains(row)) continue;
    to_open.push_back(std::pow(rows[row].open / rows[row - 1].close - 1, 2));
    to_close.push_back(std::pow(rows[row].close / rows[row - 1].close - 1, 2));
  }
  const double overnight_volatility = trimmed_deviation(std::move(to_open)),
               daily_volatility = trimmed_deviation(std::move(to_close));
  const auto opens_unchanged = [&](const auto& date) { return rows[date.first].open == rows[date.first - 1].close; };
  has_overnight_gaps_ = !has_long_bars() && (overnight_volatility * 5 >= daily_volatility ||
                                             std::ranges::count_if(by_row, opens_unchanged) * 2 <= std::ssize(by_row));
  volatility_ = has_overnight_gaps_ ? overnight_volatility : daily_volatility;
}

double ExDates::price_before(std::size_t row) const {
  const auto date = by_row.find(row);
  if (date == by_row.end()) return rows[row - 1].close;
  const double close = rows[row - 1].close / date->second.booked_ratio(), distributed = date->second.distributed();
  return distributed < close ? close - distributed : close;
}

double ExDates::deepest_fall(std::size_t row) const {
  const PriceHistory::Row& next = rows[std::min(row + 1, rows.size() - 1)];
  return 1 - std::min({rows[row].open, rows[row].close, next.open, next.close}) / price_before(row);
}

std::optional<double> ExDates::factor_growth(std::size_t row) const {
  if (row == 0 || row >= rows.size() || rows[row].factor == 0 || rows[row - 1].factor == 0) return std::nullopt;
  return rows[row].factor / rows[row - 1].factor;
}

std::string ExDates::where(std::size_t row) const { return settings.file + " line " + std::to_string(rows[row].line); }

std::string ExDates::move_text(std::size_t row) const {
  return "the price goes from " + approximate_text(rows[row - 1].close) + " to " + approximate_text(rows[row].open);
}

bool ExDates::is_in_period(std::size_t row) const {
  return settings.from < rows[row].opened_at && rows[row].opened_at < settings.until;
}

void ExDates::note(const std::string& text) const {
  if (settings.say) settings.say(text);
}

void ExDates::report_mismatch(std::size_t row, const std::string& problem, const std::string& remedy) {
  constexpr int notes_max = 3;
  if (!is_in_period(row)) return;
  if (!settings.declared) return void(problems_.try_emplace(row, problem + ". " + remedy));
  if (++mismatches_ <= notes_max) note(problem + ". --adjusted overrides this check");
}

bool ExDates::tolerates(std::size_t row, double amount, const std::string& problem) {
  constexpr double yield_max = 0.005, total_max = 0.01;
  const double yield = std::abs(amount) / price_before(row);
  if (!is_in_period(row) || yield > yield_max || tolerated_yield_ + yield > total_max) return false;
  tolerated_yield_ += yield;
  tolerated_.push_back(problem);
  return true;
}

void ExDates::finish() const {
  if (!tolerated_.empty())
    note(tolerated_.front() + (tolerated_.size() > 1 ? " (one of " + std::to_string(tolerated_.size()) + " such rows)" : "") +
         ". The listed dividends are used. The difference is " + approximate_text(std::round(tolerated_yield_ * 1e5) / 1e3) +
         " % of the price");
  ProblemList list;
  for (const auto& [row, problem] : problems_) list.add(problem);
  if (!problems_.empty()) throw ActionMismatch(list.text());
}

std::string approximate_text(double value) {
  std::array<char, 32> text{};
  return {text.data(), std::to_chars(text.begin(), text.end(), value, std::chars_format::general, 6).ptr};
}

}  // namespace tally
