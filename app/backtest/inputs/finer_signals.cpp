// Schedules signals that are more frequent than the price bars, such as daily signals on weekly bars. A bar's timestamp may mark
// its start or its end, and a wrong guess would cause look-ahead bias. So the bars' real start times are inferred here, from
// timestamps alone.
#include "app/backtest/inputs/finer_signals.hpp"

#include <algorithm>
#include <chrono>
#include <set>

namespace tally::backtest {
namespace {

constexpr std::int64_t signal_hour_ns = 3'600 * ns_per_s;

std::int64_t since_utc_midnight(std::int64_t ns) { return (ns % ns_per_day + ns_per_day) % ns_per_day; }

std::int64_t span_length_of(const StampedBar& bar) { return bar.span.end - bar.span.start; }

std::chrono::weekday first_weekday_of(const StampedBar& bar) {
  return std::chrono::sys_days(std::chrono::floor<std::chrono::days>(std::chrono::nanoseconds(bar.span.start)));
}

bool is_stamped_with_last_day(const StampedBar& bar) {
  return span_length_of(bar) > ns_per_day && bar.stamp_ns > bar.span.start + span_length_of(bar) / 2;
}

// Detects bars of four weeks or thirty days that were mistaken for calendar months. Their timestamps drift into mid-month.
bool is_stamped_within_month(const StampedBar& bar) {
  return bar.stamp_ns > bar.span.start + 5 * ns_per_day && bar.stamp_ns < bar.span.end - 6 * ns_per_day;
}

// Returns the offset from midnight UTC at which a daily or longer bar's days start, as inferred from its timestamp.
std::int64_t day_offset_of(const StampedBar& bar) {
  if (bar.stamp_ns <= bar.span.start) return bar.stamp_ns - bar.span.start;
  if (bar.local_ns % ns_per_day == 0) return bar.stamp_ns - bar.local_ns;
  const std::int64_t of_day = since_utc_midnight(bar.stamp_ns);
  return is_stamped_with_last_day(bar) && of_day >= 11 * signal_hour_ns ? of_day - ns_per_day : 0;
}

// Returns the typical interval between bars. The lower quartile ignores both gaps and shortened bars.
std::int64_t typical_bar_interval(std::span<const StampedBar> bars) {
  std::vector<std::int64_t> steps;
  for (std::size_t i = 1; i < bars.size(); ++i) steps.push_back(bars[i].span.start - bars[i - 1].span.start);
  const auto quartile = steps.begin() + std::ssize(steps) / 4;
  std::ranges::nth_element(steps, quartile);
  return *quartile;
}

// Whether the signals are intraday. Daily signals have at most three UTC times of day: summer time, winter time, and the time of
// the latest quote.
bool have_many_times_of_day(std::span<const SignalFileRow> rows) {
  std::set<std::int64_t> times;
  for (const SignalFileRow& row : rows)
    if (!row.day && !row.midnight_of && times.insert(since_utc_midnight(row.at.ns)).second && times.size() > 3) return true;
  return false;
}

}  // namespace

FinerSignals::FinerSignals(std::span<const SignalFileRow> rows, std::int64_t signal_interval_ns, std::string_view stamp,
                           const StampedBars& bars) {
  if (bars.rows().size() < 3 || (!rows.front().day && bars.contain_timestamps_of(rows))) return;
  bars_ = bars.rows();
  bars_are_dates_ = bars.are_dates();
  bar_interval_ns_ = typical_bar_interval(bars_);
  for (const SignalFileRow& row : rows) signal_times_.push_back(row.day ? *row.day * ns_per_day + ns_per_day / 2 : row.at.ns);
  const auto are_close = [&](std::int64_t earlier, std::int64_t later) { return later < earlier + bar_interval_ns_ / 4 * 3; };
  const bool has_intraday_grid = signal_interval_ns > 0 && signal_interval_ns < ns_per_day;
  signals_are_intraday_ = has_intraday_grid || have_many_times_of_day(rows);
  has_sub_bar_spacing_ = std::ranges::adjacent_find(signal_times_, are_close) != signal_times_.end();
  has_regular_sub_bar_interval_ = signal_interval_ns > 0 && signal_interval_ns < bar_interval_ns_;
  from_shorter_bars_ = has_regular_sub_bar_interval_ || (has_sub_bar_spacing_ && (stamp == "open" || rows.front().day));
  stamped_at_open_ = stamp == "open";
  delay_ns_ = has_intraday_grid ? signal_interval_ns : 1;
  has_sessions_ = bar_interval_ns_ == ns_per_day &&
                  std::ranges::count(bars_, std::chrono::Saturday, first_weekday_of) * 10 <= std::ssize(bars_);
  needs_utc_alignment_ = stamped_at_open_ && signals_are_intraday_ && span_length_of(bars_.front()) >= ns_per_day;
  find_starts();
}

void FinerSignals::find_starts() {
  // If the signals start at the first bar's timestamp and end within the last bar, a timestamp such as 05:00 UTC is a bar's
  // start.
  const bool stamps_are_starts =
      has_regular_sub_bar_interval_ && bar_interval_ns_ == ns_per_day && signal_times_.front() == bars_.front().stamp_ns &&
      signal_times_.back() > bars_.back().stamp_ns && signal_times_.back() < bars_.back().stamp_ns + bar_interval_ns_;
  for (std::size_t i = 0; i < bars_.size(); ++i) {
    std::int64_t offset_ns = bar_interval_ns_ < ns_per_day ? 0 : day_offset_of(bars_[i]);
    if (i > 0 && is_stamped_with_last_day(bars_[i])) offset_ns = std::min(offset_ns, day_offset_of(bars_[i - 1]));
    bar_starts_.push_back(stamps_are_starts ? bars_[i].stamp_ns : bars_[i].span.start + offset_ns);
  }
}

std::int64_t FinerSignals::end_of(std::size_t bar) const {
  return bar_starts_[bar] + std::max(bar_interval_ns_, span_length_of(bars_[bar]));
}

bool FinerSignals::has_signal_in(std::int64_t from_ns, std::int64_t until_ns) const {
  const auto first = std::ranges::lower_bound(signal_times_, from_ns);
  return first != signal_times_.end() && *first < until_ns;
}

// For bars longer than a day, a signal on the bar's date counts as having the bar's timestamp, in any time zone.
bool FinerSignals::has_signal_between_stamps() const {
  const std::int64_t margin_ns = bar_interval_ns_ > ns_per_day ? 23 * signal_hour_ns : 0;
  for (std::size_t i = 1; i < bars_.size(); ++i)
    if (has_signal_in(bars_[i - 1].stamp_ns + margin_ns + 1, bars_[i].stamp_ns - margin_ns)) return true;
  return false;
}

// If a market trades on weekends, the week after a Friday's bar starts on Saturday.
bool FinerSignals::has_signal_after_last_day() const {
  for (std::size_t i = 0; i + 1 < bars_.size(); ++i)
    if (is_stamped_with_last_day(bars_[i]) && has_signal_in(bars_[i].stamp_ns + ns_per_day, bar_starts_[i + 1] - signal_hour_ns))
      return true;
  return false;
}

// Whether the signals start no earlier than the first bar and end inside the last bar, as expected if timestamps mark starts.
bool FinerSignals::signals_fit_bar_range() const {
  return signal_times_.front() >= bar_starts_.front() && signal_times_.back() < end_of(bars_.size() - 1) &&
         signal_times_.back() >= bar_starts_.back() + (bar_interval_ns_ > ns_per_day ? ns_per_day : 1);
}

// Whether the signals seem shifted one bar earlier than the bars, at the ends of the file or in at least three sessions.
bool FinerSignals::signals_are_one_bar_early() const {
  std::size_t early_sessions = 0;
  for (std::size_t i = 0; i < bars_.size(); ++i) {
    const bool starts_session = i == 0 || bar_starts_[i] > end_of(i - 1) + bar_interval_ns_ / 2;
    const bool ends_session = i + 1 == bars_.size() || bar_starts_[i + 1] > end_of(i) + bar_interval_ns_ / 2;
    if (ends_session && has_signal_in(bar_starts_[i] + 1, end_of(i)) && (i + 1 < bars_.size() || early_sessions < 3))
      return false;
    early_sessions += starts_session && has_signal_in(bar_starts_[i] - bar_interval_ns_, bar_starts_[i]) ? 1 : 0;
  }
  const bool begin_early =
      signal_times_.front() < bar_starts_.front() && signal_times_.front() >= bar_starts_.front() - bar_interval_ns_;
  const bool end_early = has_regular_sub_bar_interval_ && signal_times_.back() < bar_starts_.back() &&
                         signal_times_.back() >= bar_starts_.back() - bar_interval_ns_;
  return early_sessions >= 3 || begin_early || (end_early && signal_times_.front() != bar_starts_.front());
}

// How likely it is that the bars' timestamps mark their ends, so that the signals would look ahead.
FinerSignals::LookAheadRisk FinerSignals::look_ahead_risk() const {
  if (!has_signal_between_stamps() || (bar_interval_ns_ <= ns_per_day && !signals_are_intraday_)) return LookAheadRisk::none;
  const StampedBar& middle_bar = bars_[bars_.size() / 2];
  const bool are_weeks = span_length_of(middle_bar) == 7 * ns_per_day;
  const bool have_no_calendar = (bar_interval_ns_ >= 7 * ns_per_day && span_length_of(middle_bar) <= ns_per_day) ||
                                std::ranges::count_if(bars_, is_stamped_within_month) * 4 > std::ssize(bars_) + 4;
  if (have_no_calendar || (are_weeks && first_weekday_of(middle_bar) != std::chrono::Monday)) return LookAheadRisk::serious;
  const LookAheadRisk weekly_risk = from_shorter_bars_ ? LookAheadRisk::serious : LookAheadRisk::slight;
  if (std::ranges::count_if(bars_, is_stamped_with_last_day) * 2 > std::ssize(bars_))
    return has_signal_after_last_day() ? weekly_risk : LookAheadRisk::none;
  if (signals_fit_bar_range()) return LookAheadRisk::none;
  if (are_weeks) return weekly_risk;
  if (!from_shorter_bars_) return LookAheadRisk::none;
  return signals_are_one_bar_early() ? LookAheadRisk::serious : LookAheadRisk::slight;
}

// The backtest aligns daily and longer bars to UTC days. Returns the signal's time on that aligned clock.
Time FinerSignals::aligned_time_of(const SignalFileRow& row) const {
  // A bar's date may be in UTC or in the signals' zone. Assume the later signal time, which cannot cause look-ahead.
  const std::int64_t known_ns = row.at.ns + (bars_are_dates_ ? std::max<std::int64_t>(row.east_ns, 0) : 0) + delay_ns_;
  const auto next = static_cast<std::size_t>(std::ranges::lower_bound(bar_starts_, known_ns) - bar_starts_.begin());
  const std::size_t containing_bar = next == 0 ? 0 : next - 1;
  std::int64_t at_ns = known_ns + (bars_[containing_bar].span.start - bar_starts_[containing_bar]);
  if (next > 0) at_ns = std::max(at_ns, bars_[containing_bar].span.end);
  if (next < bars_.size()) at_ns = std::min(at_ns, bars_[next].span.start);
  return {has_sessions_ ? std::max(at_ns, row.at.ns + delay_ns_) : at_ns};  // a session may open on the evening before its date
}

// Whether both signals would fill at the same bar's open, so that the later signal replaces the earlier.
bool FinerSignals::is_superseded(Time earlier, Time later) const {
  if (!needs_utc_alignment_ && !(stamped_at_open_ && from_shorter_bars_)) return false;
  const auto next = std::ranges::lower_bound(bars_, earlier.ns, {}, [](const StampedBar& bar) { return bar.span.start; });
  return next != bars_.begin() && later.ns <= (next == bars_.end() ? bars_.back().span.end : next->span.start);
}

}  // namespace tally::backtest
