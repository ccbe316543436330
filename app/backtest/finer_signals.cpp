// Timing of signals that are finer than their bars, such as daily signals on weekly bars. Their fills depend on when each bar
// really starts, which is inferred from the timestamps (stamps) alone.
#include "app/backtest/finer_signals.hpp"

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
std::int64_t usual_distance_of(std::span<const StampedBar> bars) {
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

FinerSignals::FinerSignals(std::span<const SignalFileRow> rows, std::int64_t grid_ns, std::string_view stamp,
                           const StampedBars& bars) {
  if (bars.rows().size() < 3 || (!rows.front().day && bars.have_stamps_of(rows))) return;
  bars_ = bars.rows();
  bars_are_dates_ = bars.are_dates();
  step_ns_ = usual_distance_of(bars_);
  for (const SignalFileRow& row : rows) times_.push_back(row.day ? *row.day * ns_per_day + ns_per_day / 2 : row.at.ns);
  const auto are_close = [&](std::int64_t earlier, std::int64_t later) { return later < earlier + step_ns_ / 4 * 3; };
  const bool has_intraday_grid = grid_ns > 0 && grid_ns < ns_per_day;
  are_intraday_ = has_intraday_grid || have_many_times_of_day(rows);
  are_finer_ = std::ranges::adjacent_find(times_, are_close) != times_.end();
  are_dense_ = grid_ns > 0 && grid_ns < step_ns_;
  are_series_ = are_dense_ || (are_finer_ && (stamp == "open" || rows.front().day));
  are_labels_ = stamp == "open";
  delay_ns_ = has_intraday_grid ? grid_ns : 1;
  has_sessions_ =
      step_ns_ == ns_per_day && std::ranges::count(bars_, std::chrono::Saturday, first_weekday_of) * 10 <= std::ssize(bars_);
  move_with_bars_ = are_labels_ && are_intraday_ && span_length_of(bars_.front()) >= ns_per_day;
  find_starts();
}

void FinerSignals::find_starts() {
  // If the signals start at the first bar's timestamp and end within the last bar, a timestamp such as 05:00 UTC is a bar's
  // start.
  const bool stamps_are_starts = are_dense_ && step_ns_ == ns_per_day && times_.front() == bars_.front().stamp_ns &&
                                 times_.back() > bars_.back().stamp_ns && times_.back() < bars_.back().stamp_ns + step_ns_;
  for (std::size_t i = 0; i < bars_.size(); ++i) {
    std::int64_t offset_ns = step_ns_ < ns_per_day ? 0 : day_offset_of(bars_[i]);
    if (i > 0 && is_stamped_with_last_day(bars_[i])) offset_ns = std::min(offset_ns, day_offset_of(bars_[i - 1]));
    starts_.push_back(stamps_are_starts ? bars_[i].stamp_ns : bars_[i].span.start + offset_ns);
  }
}

std::int64_t FinerSignals::end_of(std::size_t bar) const { return starts_[bar] + std::max(step_ns_, span_length_of(bars_[bar])); }

bool FinerSignals::has_signal_in(std::int64_t from_ns, std::int64_t until_ns) const {
  const auto first = std::ranges::lower_bound(times_, from_ns);
  return first != times_.end() && *first < until_ns;
}

// For bars longer than a day, a signal on the bar's date counts as having the bar's timestamp, in any time zone.
bool FinerSignals::has_signal_between_stamps() const {
  const std::int64_t margin_ns = step_ns_ > ns_per_day ? 23 * signal_hour_ns : 0;
  for (std::size_t i = 1; i < bars_.size(); ++i)
    if (has_signal_in(bars_[i - 1].stamp_ns + margin_ns + 1, bars_[i].stamp_ns - margin_ns)) return true;
  return false;
}

// If a market trades on weekends, the week after a Friday's bar starts on Saturday.
bool FinerSignals::has_signal_after_last_day() const {
  for (std::size_t i = 0; i + 1 < bars_.size(); ++i)
    if (is_stamped_with_last_day(bars_[i]) && has_signal_in(bars_[i].stamp_ns + ns_per_day, starts_[i + 1] - signal_hour_ns))
      return true;
  return false;
}

bool FinerSignals::span_the_bars() const {
  return times_.front() >= starts_.front() && times_.back() < end_of(bars_.size() - 1) &&
         times_.back() >= starts_.back() + (step_ns_ > ns_per_day ? ns_per_day : 1);
}

// Whether the signals begin and end one bar early, in the whole file or in its sessions.
bool FinerSignals::precede_the_bars() const {
  std::size_t early_sessions = 0;
  for (std::size_t i = 0; i < bars_.size(); ++i) {
    const bool starts_session = i == 0 || starts_[i] > end_of(i - 1) + step_ns_ / 2;
    const bool ends_session = i + 1 == bars_.size() || starts_[i + 1] > end_of(i) + step_ns_ / 2;
    if (ends_session && has_signal_in(starts_[i] + 1, end_of(i)) && (i + 1 < bars_.size() || early_sessions < 3)) return false;
    early_sessions += starts_session && has_signal_in(starts_[i] - step_ns_, starts_[i]) ? 1 : 0;
  }
  const bool begin_early = times_.front() < starts_.front() && times_.front() >= starts_.front() - step_ns_;
  const bool end_early = are_dense_ && times_.back() < starts_.back() && times_.back() >= starts_.back() - step_ns_;
  return early_sessions >= 3 || begin_early || (end_early && times_.front() != starts_.front());
}

// How likely it is that the bars' timestamps mark their ends, so that the signals would look ahead.
FinerSignals::Doubt FinerSignals::doubt() const {
  if (!has_signal_between_stamps() || (step_ns_ <= ns_per_day && !are_intraday_)) return Doubt::none;
  const StampedBar& usual = bars_[bars_.size() / 2];
  const bool are_weeks = span_length_of(usual) == 7 * ns_per_day;
  const bool have_no_calendar = (step_ns_ >= 7 * ns_per_day && span_length_of(usual) <= ns_per_day) ||
                                std::ranges::count_if(bars_, is_stamped_within_month) * 4 > std::ssize(bars_) + 4;
  if (have_no_calendar || (are_weeks && first_weekday_of(usual) != std::chrono::Monday)) return Doubt::serious;
  const Doubt weekly_doubt = are_series_ ? Doubt::serious : Doubt::slight;
  if (std::ranges::count_if(bars_, is_stamped_with_last_day) * 2 > std::ssize(bars_))
    return has_signal_after_last_day() ? weekly_doubt : Doubt::none;
  if (span_the_bars()) return Doubt::none;
  if (are_weeks) return weekly_doubt;
  if (!are_series_) return Doubt::none;
  return precede_the_bars() ? Doubt::serious : Doubt::slight;
}

Time FinerSignals::moved_time_of(const SignalFileRow& row) const {
  // A bar's date may be in UTC or in the signals' zone. Assume the later signal time, which cannot cause look-ahead.
  const std::int64_t known_ns = row.at.ns + (bars_are_dates_ ? std::max<std::int64_t>(row.east_ns, 0) : 0) + delay_ns_;
  const auto next = static_cast<std::size_t>(std::ranges::lower_bound(starts_, known_ns) - starts_.begin());
  const std::size_t containing_bar = next == 0 ? 0 : next - 1;
  std::int64_t at_ns = known_ns + (bars_[containing_bar].span.start - starts_[containing_bar]);
  if (next > 0) at_ns = std::max(at_ns, bars_[containing_bar].span.end);
  if (next < bars_.size()) at_ns = std::min(at_ns, bars_[next].span.start);
  return {has_sessions_ ? std::max(at_ns, row.at.ns + delay_ns_) : at_ns};  // a session may open on the evening before its date
}

bool FinerSignals::is_superseded(Time earlier, Time later) const {
  if (!move_with_bars_ && !(are_labels_ && are_series_)) return false;
  const auto next = std::ranges::lower_bound(bars_, earlier.ns, {}, [](const StampedBar& bar) { return bar.span.start; });
  return next != bars_.begin() && later.ns <= (next == bars_.end() ? bars_.back().span.end : next->span.start);
}

}  // namespace tally::backtest
