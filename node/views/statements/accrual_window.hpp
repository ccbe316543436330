// Identifies events that are booked just after a day's end but belong to that day. These are the accruals of fees and interest,
// and the fills within the day's last bar, which a bar-driven clock books at the bar's close. East of UTC, a UTC daily bar
// ends on the next day, so its fills and its closing price count for that day.
#pragma once

#include <algorithm>

#include "market/calendar/zone.hpp"
#include "persistence/journal.hpp"

namespace tally {

// Feed it the journal entries from the day's end onward, in order.
class AccrualWindow {
 public:
  AccrualWindow() = default;
  // Statements sealed under earlier layouts must stay reproducible. Layouts 1 and 2 treated corrections as accruals.
  AccrualWindow(Time day_end, std::uint16_t layout)
      : day_end_(day_end), takes_corrections_(layout < 3), takes_fills_(layout >= 4) {}

  Time day_end() const { return day_end_; }

  // Advances to this entry. Returns false if the window ended before it.
  bool advance_to(const Entry& entry) {
    if (!first_) first_ = std::max(entry.at, day_end_);
    takes_fills_ = takes_fills_ && entry.at == day_end_;
    in_correction_ = !takes_corrections_ && entry.at <= day_end_ && is_correction(entry);
    return awaits_marks_ || entry.at <= *first_ + delay_max_ns;
  }

  // Whether this event of the current entry is an accrual or fill that belongs to the day.
  bool belongs_to_day(const Message& event) {
    if (takes_fills_ && accept_fill(event)) return true;
    if (const auto* awaited = get_if<ClosingMarksAwaited>(&event); awaited && awaited->day_end == day_end_) awaits_marks_ = true;
    if (const auto* accrued = get_if<DayAccrued>(&event); accrued && accrued->day_end == day_end_) awaits_marks_ = false;
    if (const auto* ledger = get_if<AccrualsRecorded>(&event); ledger && !ledger->days.empty())
      is_recorded_ = is_recorded_ || ledger->days.back().end == day_end_;
    if (const auto* cash = get_if<CashAttributed>(&event))
      return !in_correction_ && cash->fact == 0 && cash->effective_at <= day_end_;
    const auto* assessed = get_if<FeesAssessed>(&event);
    return assessed && assessed->occasion == FeeOccasion::day_end && assessed->effective_at <= day_end_;
  }

 private:
  static constexpr std::int64_t delay_max_ns = 3'600 * ns_per_s;  // from the first entry to the last accrual

  // With a bar-driven clock, a correction may be booked exactly at the day's end. It restates the day separately
  // (late_amounts.hpp).
  bool is_correction(const Entry& entry) const;
  bool accept_fill(const Message& event);

  Time day_end_;
  bool takes_corrections_ = false;
  bool takes_fills_ = false;
  bool in_correction_ = false;  // the current entry is a correction
  std::optional<Time> first_;
  bool awaits_marks_ = false;
  bool is_recorded_ = false;  // the treasury's dated ledger has recorded the day

  BOOST_DESCRIBE_CLASS(AccrualWindow, (), (), (),
                       (day_end_, takes_corrections_, takes_fills_, first_, awaits_marks_, is_recorded_))
};

}  // namespace tally
