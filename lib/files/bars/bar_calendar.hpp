// The calendar period that a daily, weekly or monthly bar covers, inferred from the times of a file's rows.
//
// Sources stamp such bars with local midnight, the session's open or close, or the first or last day of the period. A period
// always runs from midnight to midnight UTC of its trading days, so it does not depend on that choice or on daylight saving time.
#pragma once

#include <map>
#include <optional>
#include <string_view>
#include <vector>

#include "market/bars/timeframe.hpp"

namespace tally {

class BarCalendar {
 public:
  static constexpr std::size_t regular_times_min = 5;  // fewer times are never taken for weeks or months

  BarCalendar() = default;
  // `times` are the rows' times as the file shows them, in any order. If `days_allowed` is false, daily and shorter bars are not
  // aligned.
  BarCalendar(std::vector<std::int64_t> times, bool days_allowed);

  // The median interval between the times, or 0 if there are fewer than two.
  std::int64_t median_step_ns() const { return median_step_ns_; }
  bool longer_than_months() const { return longer_than_months_; }
  // For regular bars of at most an hour: how long after the start of its interval a time is. Otherwise 0.
  std::int64_t lateness_ns(std::int64_t local_ns) const;
  // The length of a bar that the next session cuts short, such as 09:00 to 09:30 among hourly bars. Otherwise 0.
  std::int64_t cut_length_ns(std::int64_t local_ns) const;
  bool has_cut_bars() const { return !truncated_lengths_.empty(); }
  // "1d", "1w" or "1mo". It is empty if the bars are none of these.
  std::string_view timeframe() const { return timeframe_; }
  // The calendar period of the bar with this timestamp. timeframe() must not be empty.
  bars::Bucket period_of(std::int64_t local_ns) const;
  // The assumption that was made, for the reader's note. It is empty if there was none.
  std::string note() const;

 private:
  std::int64_t trading_day(std::int64_t local_ns) const;
  void align_intraday(const std::vector<std::int64_t>& times);
  void find_truncated_bars(const std::vector<std::int64_t>& times);
  void align_days(const std::vector<std::int64_t>& times);
  void align_weeks(const std::vector<std::int64_t>& times);

  std::string_view timeframe_;
  std::int64_t median_step_ns_ = 0;
  std::int64_t shift_ns_ = 0;       // moves a typical timestamp to noon of its trading day
  std::int64_t first_weekday_ = 0;  // the first day of a weekly bar; 0 is Monday
  bool at_midnight_ = true, longer_than_months_ = false;
  std::optional<std::int64_t> phase_ns_;  // intraday bars only: the typical timestamp modulo the bar length
  std::map<std::int64_t, std::int64_t> truncated_lengths_;
};

}  // namespace tally
