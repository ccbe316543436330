// Infers from the timestamps of a price file whether its bars are daily, weekly or monthly, and which calendar period each
// covers. For intraday bars it finds the phase, which is the usual timestamp modulo the bar length.
#include "files/bars/bar_calendar.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <set>

#include "messages/decimal.hpp"
#include "messages/ids.hpp"

namespace tally {
namespace {

constexpr std::int64_t calendar_hour_ns = 3'600 * ns_per_s;
constexpr std::int64_t weekday_friday = 4, weekday_saturday = 5;

std::int64_t floor_modulo(std::int64_t value, std::int64_t divisor) {
  const std::int64_t rest = value % divisor;
  return rest < 0 ? rest + divisor : rest;
}

std::int64_t weekday_since_monday(std::int64_t day) { return floor_modulo(day + 3, 7); }

template <class Key>
std::int64_t most_frequent_key(const std::vector<std::int64_t>& times, Key key) {
  const std::int64_t first = key(times.front());
  std::size_t matches = 0;
  for (const std::int64_t time : times)
    if (key(time) == first && ++matches > times.size() / 2) return first;
  std::map<std::int64_t, std::size_t> counts;
  for (const std::int64_t time : times) ++counts[key(time)];
  return std::ranges::max_element(counts, {}, [](const auto& entry) { return entry.second; })->first;
}

// The lower median. It is usually the shortest step, which needs no sorting.
std::int64_t median_of_steps(std::vector<std::int64_t>& steps) {
  const std::ptrdiff_t middle = (std::ssize(steps) - 1) / 2;
  if (const std::int64_t shortest = std::ranges::min(steps); std::ranges::count(steps, shortest) > middle) return shortest;
  std::ranges::nth_element(steps, steps.begin() + middle);
  return *(steps.begin() + middle);
}

}  // namespace

BarCalendar::BarCalendar(std::vector<std::int64_t> times, bool days_allowed) {
  if (std::ranges::adjacent_find(times, std::greater_equal()) != times.end()) {
    std::ranges::sort(times);
    times.erase(std::unique(times.begin(), times.end()), times.end());
  }
  if (times.size() < 2) return;
  std::vector<std::int64_t> steps(times.size() - 1);
  for (std::size_t i = 1; i < times.size(); ++i)  // the difference may overflow 64 bits
    steps[i - 1] = static_cast<std::int64_t>(std::min<Int128>(Int128{times[i]} - times[i - 1], INT64_MAX / 2));
  median_step_ns_ = median_of_steps(steps);
  const std::int64_t days = (median_step_ns_ + calendar_hour_ns) / ns_per_day;  // allow for a day shortened by daylight saving
  const bool regular = times.size() >= regular_times_min;
  if (days >= 1 && days <= 4 && days_allowed) timeframe_ = "1d";
  if (days == 7 && regular) timeframe_ = "1w";
  if (days >= 28 && days <= 31 && regular) timeframe_ = "1mo";
  longer_than_months_ = days > 80 && regular;
  if (days_allowed && steps.size() >= 10 && calendar_hour_ns % median_step_ns_ == 0) align_intraday(times);
  if (days == 0 && steps.size() >= 10 && median_step_ns_ >= calendar_hour_ns / 2) find_truncated_bars(times);
  if (timeframe_.empty()) return;
  align_days(times);
  if (timeframe_ == "1w") align_weeks(times);
  // Yahoo appends the latest quote as an extra row, so a few rows may share a period. If many do, the inferred timeframe is
  // wrong.
  if (timeframe_ == "1d" && std::ranges::min(steps) >= ns_per_day) return;
  for (std::int64_t& time : times) time = period_of(time).start;
  const std::size_t collisions = std::ranges::unique(times).size();
  if (collisions > 1 + times.size() / 50) timeframe_ = {};
}

void BarCalendar::align_intraday(const std::vector<std::int64_t>& times) {
  const auto phase = [&](std::int64_t time) { return floor_modulo(time, median_step_ns_); };
  const std::int64_t most_common = most_frequent_key(times, phase);
  if (static_cast<std::size_t>(std::ranges::count(times, most_common, phase)) * 5 >= times.size() * 4) phase_ns_ = most_common;
}

// Finds bars that the start of a session cuts short. Real sessions start at only a few times of day. Irregular timestamps are
// treated as merely late instead, unless several fall into the same interval.
void BarCalendar::find_truncated_bars(const std::vector<std::int64_t>& times) {
  constexpr std::size_t session_starts_max = 8;
  std::map<std::int64_t, std::int64_t> lengths;
  std::set<std::int64_t> starts;
  std::size_t full_length_bars = 0, collisions = 0;
  for (std::size_t i = 1; i < times.size(); ++i) {
    const Int128 step = Int128{times[i]} - times[i - 1];
    full_length_bars += step == median_step_ns_ ? 1 : 0;
    if (step >= median_step_ns_) continue;
    lengths[times[i - 1]] = static_cast<std::int64_t>(step);
    starts.insert(floor_modulo(times[i], ns_per_day));
    collisions += lateness_ns(times[i]) >= step ? 1 : 0;
  }
  if ((phase_ns_ && collisions < 2) || starts.size() > session_starts_max || full_length_bars * 2 < times.size()) return;
  truncated_lengths_ = std::move(lengths);
  phase_ns_.reset();
}

std::int64_t BarCalendar::cut_length_ns(std::int64_t local_ns) const {
  const auto found = truncated_lengths_.find(local_ns);
  return found == truncated_lengths_.end() ? 0 : found->second;
}

std::int64_t BarCalendar::lateness_ns(std::int64_t local_ns) const {
  if (!phase_ns_) return 0;
  constexpr std::int64_t minute_ns = 60 * ns_per_s;  // fast path for most large files: a constant divisor is cheap
  if (median_step_ns_ == minute_ns && (local_ns - *phase_ns_) % minute_ns == 0) return 0;
  return floor_modulo(local_ns - *phase_ns_, median_step_ns_);
}

// Finds the offset from a timestamp to its trading day. An afternoon or evening timestamp is either that day's close or the next
// day's open. The reading that puts fewer bars on weekends is preferred.
void BarCalendar::align_days(const std::vector<std::int64_t>& times) {
  const std::int64_t most_common = most_frequent_key(times, [](std::int64_t time) { return floor_modulo(time, ns_per_day); });
  at_midnight_ = most_common == 0;
  shift_ns_ = 12 * calendar_hour_ns - most_common;
  if (most_common < 12 * calendar_hour_ns) return;
  const auto on_weekends = [&](std::int64_t later) {
    return std::ranges::count_if(
        times, [&](std::int64_t time) { return weekday_since_monday(trading_day(time) + later) >= weekday_saturday; });
  };
  const auto same_day = on_weekends(0), next_day = on_weekends(1);
  const bool weekends_differ = timeframe_ == "1d" && std::max(same_day, next_day) > 2 * std::min(same_day, next_day);
  const bool late_evening = most_common >= 22 * calendar_hour_ns && most_common <= 23 * calendar_hour_ns;
  if (weekends_differ ? next_day < same_day : late_evening) shift_ns_ += ns_per_day;
}

// Friday and Saturday end a week. Any other day starts one.
void BarCalendar::align_weeks(const std::vector<std::int64_t>& times) {
  const std::int64_t most_common =
      most_frequent_key(times, [&](std::int64_t time) { return weekday_since_monday(trading_day(time)); });
  first_weekday_ = most_common == weekday_friday || most_common == weekday_saturday ? 0 : most_common;
}

std::int64_t BarCalendar::trading_day(std::int64_t local_ns) const {
  const std::int64_t shifted = local_ns + shift_ns_;
  return shifted / ns_per_day - (shifted % ns_per_day < 0 ? 1 : 0);
}

bars::Bucket BarCalendar::period_of(std::int64_t local_ns) const {
  namespace chrono = std::chrono;
  std::int64_t first = trading_day(local_ns), days = 1;
  if (timeframe_.ends_with('w')) {
    first -= floor_modulo(weekday_since_monday(first) - first_weekday_, 7);
    days = 7;
  } else if (timeframe_.ends_with("mo")) {
    const chrono::year_month_day date{chrono::sys_days(chrono::days(first))};
    first -= static_cast<unsigned>(date.day()) - 1;
    days = static_cast<unsigned>((date.year() / date.month() / chrono::last).day());
  }
  return {first * ns_per_day, (first + days) * ns_per_day};
}

std::string BarCalendar::note() const {
  constexpr std::array weekdays = {"Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"};
  if (timeframe_ == "1w")
    return std::string("weekly bars that start on ") + weekdays.at(static_cast<std::size_t>(first_weekday_));
  if (timeframe_ == "1mo") return "monthly bars";
  return timeframe_.empty() || at_midnight_ ? "" : "daily bars, each assigned to its trading day";
}

}  // namespace tally
