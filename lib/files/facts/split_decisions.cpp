// Heuristics that decide whether prices are already adjusted for each stock split. Unadjusted prices jump by the split's ratio.
#include <algorithm>
#include <cmath>

#include "files/facts/ex_dates.hpp"

namespace tally {
namespace {

constexpr double unmistakable_jump = 0.33;  // logarithmic; less than a 3-for-2 split
constexpr const char* split_remedy =
    "Correct its date or ratio. To book all splits as listed, pass --adjusted none. To book none, pass --adjusted splits";

// The logarithmic distance between the actual open and the open expected after a split by `ratio`. Payouts on that day lower the
// expected price too, unless the vendor has adjusted for them. `later_ratio` is the combined ratio of the later splits that the
// prices are adjusted for.
double distance_from_open(const ExDates& dates, std::size_t row, double ratio, double later_ratio) {
  const ExDate& date = dates.by_row.at(row);
  const double price = dates.rows[row - 1].close / ratio - date.distributed() / later_ratio;
  const bool restated =
      !date.dividends.empty() && (date.dividends.front()->from_prices || date.dividends.front()->split_adjusted);
  const auto distance = [&](double expected) {
    return expected > 0 ? std::abs(std::log(dates.rows[row].open / expected)) : HUGE_VAL;
  };
  const double after_dividend = distance(price - date.dividend() / (restated ? 1 : later_ratio));
  const bool may_be_adjusted = ratio == 1 && dates.history.from_yfinance() && dates.factor_growth(row).value_or(1) == 1;
  return may_be_adjusted || std::isinf(after_dividend) ? std::min(after_dividend, distance(price)) : after_dividend;
}

bool jump_matches_ratio(double factor, double ratio) {
  return std::abs(std::log(factor / ratio)) < std::abs(std::log(ratio)) / 5;
}

void check_adjusted_split(ExDates& dates, std::size_t row, double ratio, const std::string& subject) {
  constexpr std::size_t nearby = 10;
  if (std::abs(std::log(ratio)) < std::max(unmistakable_jump, 5 * dates.volatility())) return;
  if (const auto growth = dates.factor_growth(row);
      growth && jump_matches_ratio(*growth, ratio) && dates.by_row.at(row).dividends.empty())
    dates.report_mismatch(row, subject + " changes the adjusted close, but " + dates.move_text(row),
                          "Correct the row, or pass --columns adj_close=none to ignore the adjusted close");
  for (std::size_t other = row > nearby ? row - nearby : 1; other < std::min(row + nearby, dates.rows.size()); ++other) {
    const double before = dates.rows[other - 1].close, after = dates.rows[other].close;
    const auto date = dates.by_row.find(other);
    if (date != dates.by_row.end() && (other != row || date->second.dividend() + date->second.distributed() > 0)) continue;
    if (jump_matches_ratio(before / after, ratio) || jump_matches_ratio(after / before, ratio))
      dates.report_mismatch(row,
                            subject + " does not show at that day's open, but the close goes from " + approximate_text(before) +
                                " to " + approximate_text(after) + " at " + dates.where(other),
                            split_remedy);
  }
}

struct SplitDecision {
  bool already_adjusted = false;
  bool conclusive = false;
};

SplitDecision decide_split(ExDates& dates, std::size_t row, double later_ratio) {
  constexpr double move_max = 0.6, detectable_log_ratio = 0.17;
  const SourcedFact& split = *dates.by_row.at(row).splits.front();
  const double ratio = dates.by_row.at(row).booked_ratio(), size = std::abs(std::log(ratio));
  const double error_if_raw = distance_from_open(dates, row, ratio, later_ratio),
               error_if_adjusted = distance_from_open(dates, row, 1, later_ratio);
  const std::string subject =
      split.origin + ": the " + SplitRatio{split.fact.new_shares, split.fact.old_shares}.text() + " split";
  if (std::min(error_if_raw, error_if_adjusted) > move_max)
    dates.report_mismatch(
        row,
        subject + " implies a price of " + approximate_text(dates.rows[row - 1].close / ratio) + ", but " + dates.move_text(row),
        split_remedy);
  if (size >= std::min(detectable_log_ratio, 8 * dates.volatility())) {
    if (error_if_adjusted <= error_if_raw) check_adjusted_split(dates, row, ratio, subject);
    return {error_if_adjusted <= error_if_raw, true};
  }
  if (const auto growth = dates.factor_growth(row)) {
    const double without_dividend = *growth * (1 - dates.by_row.at(row).dividend() / dates.price_before(row));
    return {!jump_matches_ratio(*growth, ratio) && !jump_matches_ratio(without_dividend, ratio), true};
  }
  return {error_if_adjusted <= error_if_raw, false};
}

}  // namespace

// Decides each split, newest first. A split that is too small to detect, or is outside the file's period, gets the decision of
// the nearest conclusive split.
void decide_splits(ExDates& dates, std::span<SourcedFact> facts) {
  std::map<Time, bool> conclusive;
  double later_ratio = 1;
  for (auto date = dates.by_row.rbegin(); date != dates.by_row.rend(); ++date) {
    if (date->second.splits.empty()) continue;
    const SplitDecision decision = decide_split(dates, date->first, later_ratio);
    if (decision.already_adjusted) later_ratio *= date->second.booked_ratio();
    for (SourcedFact* split : date->second.splits) {
      split->already_adjusted = decision.already_adjusted;
      if (decision.conclusive) conclusive[split->fact.effective_at] = decision.already_adjusted;
    }
  }
  for (SourcedFact& one : facts) {
    if (one.fact.kind != FactKind::split || conclusive.empty()) continue;
    const Time at = one.fact.effective_at;
    auto nearest = conclusive.lower_bound(at);
    if (nearest == conclusive.end() || (nearest != conclusive.begin() && at - std::prev(nearest)->first < nearest->first - at))
      --nearest;
    one.already_adjusted = nearest->second;
  }
}

}  // namespace tally
