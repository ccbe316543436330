// The bars of a price file with their original timestamps. A signal file is compared with them to infer what its timestamps mean.
#include "app/backtest/prices/stamped_bars.hpp"

#include <algorithm>

#include "files/tables/table_file.hpp"

namespace tally::backtest {

StampedBars::StampedBars(const BarSource& source, std::int64_t length_ns) {
  if (std::error_code unreadable; source.stamped_at_end || !std::filesystem::is_regular_file(source.file, unreadable)) return;
  TableOptions options = source.table_options();
  options.say = {};
  try {
    BarRows rows(source.file, source.side, options);
    rows.prefer_plain();
    are_dates_ = rows.daily();
    for (BarRow row; rows.next(row);)
      if (row.priced) rows_.push_back({rows.table().time().ns, rows.table().local_time_ns(), span_of(row, false, length_ns)});
  } catch (const TextFileError&) {
    return;  // the run reports the error if it reaches that row
  }
}

std::size_t StampedBars::count_before(std::int64_t stamp_ns) const {
  return static_cast<std::size_t>(std::ranges::lower_bound(rows_, stamp_ns, {}, &StampedBar::stamp_ns) - rows_.begin());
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

double StampedBars::share_at_timestamps(std::span<const SignalFileRow> signals) const {
  double during = 0, matching = 0;
  for (const SignalFileRow& signal : signals) {
    const std::size_t started = count_before(signal.at.ns + 1);
    if (started == 0) continue;
    const StampedBar& bar = rows_[started - 1];
    during += signal.at.ns < bar.stamp_ns + (bar.span.end - bar.span.start);
    matching += signal.at.ns == bar.stamp_ns;
  }
  return matching / std::max(during, 1.0);
}

bool StampedBars::close_at_times_of(std::span<const SignalFileRow> signals) const {
  constexpr int session_ends_min = 3;  // fewer may be rows that the price file lacks
  int session_ends = 0;
  for (const SignalFileRow& signal : signals) {
    if (rows_.empty() || signal.at.ns < rows_.front().stamp_ns || signal.at.ns > rows_.back().span.end) continue;
    const std::size_t next = count_before(signal.at.ns);
    if (next == 0 || rows_[next - 1].span.end != signal.at.ns) return false;
    session_ends += next == rows_.size() || rows_[next].stamp_ns != signal.at.ns;
  }
  return session_ends >= session_ends_min;
}

}  // namespace tally::backtest
