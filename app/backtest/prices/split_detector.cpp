#include "app/backtest/prices/split_detector.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "app/backtest/prices/held_bars.hpp"
#include "files/facts/price_adjustment.hpp"
#include "files/tables/column_names.hpp"
#include "files/tables/table_file.hpp"
#include "files/time_text.hpp"

namespace tally::backtest {
namespace {

bool is_small_payment(FactKind kind) { return kind == FactKind::dividend || kind == FactKind::funding; }

// Real prices also move by a whole ratio over weeks, and rise fourfold in a squeeze or a takeover. A coin can rise much
// more, and so large a factor is always near a whole one.
std::optional<SplitRatio> evident_split(double fall, std::int64_t within_ns) {
  constexpr std::int64_t long_weekend_ns = 5 * ns_per_day;
  constexpr double tolerance = 0.03, rise_min = 4.5, rise_max = 12.5;
  if (within_ns > long_weekend_ns || (fall < 1 && (1 / fall < rise_min || 1 / fall > rise_max))) return std::nullopt;
  return share_ratio_near(fall, tolerance, 1);
}

}  // namespace

std::map<ProductId, std::vector<Time>> explained_jumps_of(const Config& config) {
  std::map<ProductId, std::vector<Time>> times;
  for (const ScheduledFact& scheduled : config.facts)
    if (!is_small_payment(scheduled.fact.kind)) times[scheduled.fact.product].push_back(scheduled.fact.effective_at);
  return times;
}

bool lists_actions(const BarSource& bars) try {
  if (bars.held) return bars.held->has_action_columns();
  TableOptions options = bars.table_options();
  options.say = {};  // the run prints the notes
  return PriceHistory::has_action_columns(TableFile(bars.file, bar_table, options));
} catch (const std::exception&) {
  return true;  // the bar reader will report the error with a better message
}

SplitDetector::SplitDetector(const Config& config, const BarSource& source, std::vector<Time> explained)
    : print_warning_(source.words.say), explained_(std::move(explained)) {
  constexpr double allowance = 0.97;  // the price also moves on the day of a split
  factor_ = allowance * static_cast<double>(config.profile.account.price_jump_factor.units()) / 1e9;
  const ProductDefined& product = *config.product(source.product);
  const bool adjusted = source.adjusted.value_or(PriceAdjustment::none) != PriceAdjustment::none;
  if (product.contract || product.negative_prices) factor_ = std::numeric_limits<double>::infinity();
  if (!print_warning_ || adjusted) warnings_left_ = 0;
  knows_actions_ = source.adjusted || lists_actions(source);
  from_ = config.from.value_or(Time{INT64_MIN});
}

// Throws ActionMismatch at an evident split, and at a hundredfold jump, which may also be a change of units.
void SplitDetector::warn(Price previous_close, Time previous_at, const BarObserved& bar) {
  if (previous_close <= Price{} || bar.open <= Price{} || bar.opened_at <= from_) return;
  if (std::ranges::any_of(explained_, [&](Time at) { return previous_at <= at && at < bar.closed_at; })) return;
  const double jump = static_cast<double>(previous_close.units()) / static_cast<double>(bar.open.units());
  const std::string move = std::string(bar.product.text()) + " jumps from " + previous_close.text() + " to " + bar.open.text() +
                           " on " + iso_date(bar.opened_at);
  if (std::abs(std::max(jump, 1 / jump) - 100) < 25)
    throw ActionMismatch(move + ", which looks like a switch between pence and pounds");
  if (const auto split = evident_split(jump, bar.closed_at - previous_at); split && !knows_actions_)
    throw ActionMismatch(move + ", which looks like a " + split->text() + " split");
  if (warnings_left_ == 0) return;
  auto ratio = share_ratio_near(jump, 0.07, 1);
  if (!ratio) ratio = share_ratio_near(jump, 0.07, 2);
  --warnings_left_;
  print_warning_(move + ", which looks like " + (ratio ? "a " + ratio->text() : "a") +
                 " split. If it is one, the results are wrong. List it in a file for --facts, or use adjusted prices");
}

}  // namespace tally::backtest
