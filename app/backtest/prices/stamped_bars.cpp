// The bars of a price file with their original timestamps. A signal file is compared with them to infer what its timestamps mean,
// and to detect look-ahead bias.
#include "app/backtest/prices/stamped_bars.hpp"

#include <algorithm>
#include <cmath>

#include "files/tables/table_file.hpp"

namespace tally::backtest {

StampedBars::StampedBars(const BarSource& source, std::int64_t length_ns) {
  if (std::error_code unreadable; source.stamped_at_end || !std::filesystem::is_regular_file(source.file, unreadable)) return;
  TableOptions options = source.table_options();
  options.say = {};
  const auto price = [](const BarRow& row, std::size_t i) {
    return row.plain ? static_cast<double>(row.plain->prices[i].units()) / 1e9
                     : static_cast<double>(row.prices[i].value.units()) / 1e18;
  };
  try {
    BarRows rows(source.file, source.side, options);
    rows.prefer_plain();
    are_dates_ = rows.daily();
    for (BarRow row; rows.next(row);)
      if (row.priced)
        rows_.push_back(
            {rows.table().time().ns, rows.table().local_time_ns(), span_of(row, false, length_ns), price(row, 0), price(row, 3)});
  } catch (const TextFileError&) {
    return;  // the run reports the error if it reaches that row
  }
}

std::size_t StampedBars::count_before(std::int64_t stamp_ns) const {
  return static_cast<std::size_t>(std::ranges::lower_bound(rows_, stamp_ns, {}, &StampedBar::stamp_ns) - rows_.begin());
}

int StampedBars::sign_of_move(std::size_t first, std::size_t end) const {
  if (first >= end || rows_[end - 1].close == rows_[first].open) return 0;
  return rows_[end - 1].close > rows_[first].open ? 1 : -1;
}

bool StampedBars::contain_timestamps_of(std::span<const SignalFileRow> signals) const {
  bool any = false;
  for (const SignalFileRow& signal : signals) {
    if (rows_.empty() || signal.at.ns < rows_.front().stamp_ns || signal.at.ns > rows_.back().span.end) continue;
    if (!std::ranges::binary_search(rows_, signal.at.ns, {}, &StampedBar::stamp_ns)) return false;
    any = true;
  }
  return any;
}

bool StampedBars::match_one_to_one(std::span<const SignalFileRow> signals) const {
  const auto stamp_of = [](const SignalFileRow& signal) { return signal.day ? *signal.day * ns_per_day : signal.at.ns; };
  const auto later = rows().subspan(count_before(stamp_of(signals.front())));
  return later.size() >= signals.size() &&
         std::ranges::equal(signals, later.first(signals.size()), {}, stamp_of, &StampedBar::stamp_ns);
}

// Whether the signals predict the next price move too well for chance (five standard deviations) or for trend following.
bool StampedBars::detect_look_ahead(std::span<const SignalFileRow> signals, std::int64_t period_ns) const {
  // A direction change scores +1 if it agrees with the price move, and -1 if it disagrees.
  double changes = 0, future_agreement = 0, past_agreement = 0;
  for (std::size_t i = 1; i < signals.size(); ++i) {
    if (signals[i].direction == signals[i - 1].direction) continue;
    const std::size_t first = count_before(signals[i].at.ns);
    if (first == 0 || first == rows_.size()) continue;
    const std::size_t end = count_before(signals[i].at.ns + period_ns);
    const int change = signals[i].direction.value > signals[i - 1].direction.value ? 1 : -1;
    ++changes;
    future_agreement += change * sign_of_move(first, end);
    past_agreement += change * sign_of_move(first - std::min(first, end - first), first);
  }
  constexpr double deviations_min = 5, majority_min = 0.6, lead_over_trend_min = 0.3;
  const double lead_over_trend = future_agreement > 0 ? future_agreement - past_agreement : past_agreement - future_agreement;
  return std::abs(future_agreement) >= std::max(deviations_min * std::sqrt(changes), majority_min * changes) &&
         lead_over_trend > lead_over_trend_min * changes;
}

}  // namespace tally::backtest
