// Heuristics that decide whether prices are already adjusted for each split, which is then marked `included`. Unadjusted prices
// jump by the split's ratio. `later_ratio` is the combined ratio of the later splits that the prices include.
#include <algorithm>
#include <cmath>

#include "files/facts/ex_dates.hpp"

namespace tally {
namespace {

constexpr double unmistakable_jump = 0.33;  // logarithmic; less than a 3-for-2 split
constexpr const char* split_remedy =
    "Correct its date or ratio. To book all splits as listed, pass --adjusted none. To book none, pass --adjusted splits";

// The logarithmic distance of the open from the expected one. Cash and shares that are paid out that day lower the price too,
// unless the vendor has adjusted for them.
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

bool jump_fits(double factor, double ratio) { return std::abs(std::log(factor / ratio)) < std::abs(std::log(ratio)) / 5; }

void check_included_split(ExDates& dates, std::size_t row, double ratio, const std::string& subject) {
  constexpr std::size_t nearby = 10;
  if (std::abs(std::log(ratio)) < std::max(unmistakable_jump, 5 * dates.noise())) return;
  if (const auto growth = dates.factor_growth(row); growth && jump_fits(*growth, ratio) && dates.by_row.at(row).dividends.empty())
    dates.mismatch(row, subject + " changes the adjusted close, but " + dates.move_text(row),
                   "Correct the row, or pass --columns adj_close=none to ignore the adjusted close");
  for (std::size_t other = row > nearby ? row - nearby : 1; other < std::min(row + nearby, dates.rows.size()); ++other) {
    const double before = dates.rows[other - 1].close, after = dates.rows[other].close;
    const auto date = dates.by_row.find(other);
    if (date != dates.by_row.end() && (other != row || date->second.dividend() + date->second.distributed() > 0)) continue;
    if (jump_fits(before / after, ratio) || jump_fits(after / before, ratio))
      dates.mismatch(row,
                     subject + " does not show at that day's open, but the close goes from " + approximate_text(before) + " to " +
                         approximate_text(after) + " at " + dates.where(other),
                     split_remedy);
  }
}

struct SplitDecision {
  bool included = false;
  bool evident = false;
};

SplitDecision decide_split(ExDates& dates, std::size_t row, double later_ratio) {
  constexpr double move_max = 0.6, evident_size = 0.17;
  const SourcedFact& split = *dates.by_row.at(row).splits.front();
  const double ratio = dates.by_row.at(row).booked_ratio(), size = std::abs(std::log(ratio));
  const double if_raw = distance_from_open(dates, row, ratio, later_ratio),
               if_included = distance_from_open(dates, row, 1, later_ratio);
  const std::string subject =
      split.origin + ": the " + SplitRatio{split.fact.new_shares, split.fact.old_shares}.text() + " split";
  if (std::min(if_raw, if_included) > move_max)
    dates.mismatch(
        row,
        subject + " implies a price of " + approximate_text(dates.rows[row - 1].close / ratio) + ", but " + dates.move_text(row),
        split_remedy);
  if (size >= std::min(evident_size, 8 * dates.noise())) {
    if (if_included <= if_raw) check_included_split(dates, row, ratio, subject);
    return {if_included <= if_raw, true};
  }
  if (const auto growth = dates.factor_growth(row)) {
    const double without_dividend = *growth * (1 - dates.by_row.at(row).dividend() / dates.price_before(row));
    return {!jump_fits(*growth, ratio) && !jump_fits(without_dividend, ratio), true};
  }
  return {if_included <= if_raw, false};
}

}  // namespace

// A split that is too small to see, or lies outside the file, is treated like the nearest evident one.
void decide_splits(ExDates& dates, std::span<SourcedFact> facts) {
  std::map<Time, bool> evident;
  double later_ratio = 1;
  for (auto date = dates.by_row.rbegin(); date != dates.by_row.rend(); ++date) {
    if (date->second.splits.empty()) continue;
    const SplitDecision decision = decide_split(dates, date->first, later_ratio);
    if (decision.included) later_ratio *= date->second.booked_ratio();
    for (SourcedFact* split : date->second.splits) {
      split->included = decision.included;
      if (decision.evident) evident[split->fact.effective_at] = decision.included;
    }
  }
  for (SourcedFact& one : facts) {
    if (one.fact.kind != FactKind::split || evident.empty()) continue;
    const Time at = one.fact.effective_at;
    auto nearest = evident.lower_bound(at);
    if (nearest == evident.end() || (nearest != evident.begin() && at - std::prev(nearest)->first < nearest->first - at))
      --nearest;
    one.included = nearest->second;
  }
}

}  // namespace tally
