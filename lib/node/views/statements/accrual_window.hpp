// The entries just after the end of a day, whose accruals of fees and interest still belong to that day.
#pragma once

#include <algorithm>

#include "market/calendar/zone.hpp"
#include "persistence/journal.hpp"

namespace tally {

// Pass it the entries from the day's end on, in order.
class AccrualWindow {
 public:
  AccrualWindow() = default;
  // Statement layouts 1 and 2 have mistaken corrections for accruals, and their seals must stay valid.
  explicit AccrualWindow(Time day_end, bool takes_corrections = false)
      : day_end_(day_end), takes_corrections_(takes_corrections) {}

  Time day_end() const { return day_end_; }

  // False if the window ends before this entry.
  bool enter(const Entry& entry) {
    if (!first_) first_ = std::max(entry.at, day_end_);
    corrects_ = !takes_corrections_ && entry.at <= day_end_ && is_correction(entry);
    return awaits_marks_ || entry.at <= *first_ + delay_max_ns;
  }

  // Whether this event of the entered entry is such an accrual.
  bool take(const Message& event) {
    if (const auto* awaited = std::get_if<ClosingMarksAwaited>(&event); awaited && awaited->day_end == day_end_)
      awaits_marks_ = true;
    if (const auto* accrued = std::get_if<DayAccrued>(&event); accrued && accrued->day_end == day_end_) awaits_marks_ = false;
    if (const auto* ledger = std::get_if<AccrualsRecorded>(&event); ledger && !ledger->days.empty())
      is_recorded_ = is_recorded_ || ledger->days.back().end == day_end_;
    if (const auto* cash = std::get_if<CashAttributed>(&event))
      return !corrects_ && cash->fact == 0 && cash->effective_at <= day_end_;
    const auto* assessed = std::get_if<FeesAssessed>(&event);
    return assessed && assessed->occasion == FeeOccasion::day_end && assessed->effective_at <= day_end_;
  }

 private:
  static constexpr std::int64_t delay_max_ns = 3'600 * ns_per_s;  // from the first entry to the last accrual

  // On a clock of bars, it may be booked at the very end of the day. It restates the day by itself (late_amounts.hpp).
  bool is_correction(const Entry& entry) const;

  Time day_end_;
  bool takes_corrections_ = false;
  bool corrects_ = false;  // the entered entry
  std::optional<Time> first_;
  bool awaits_marks_ = false;
  bool is_recorded_ = false;  // the day, in the treasury's dated ledger

  BOOST_DESCRIBE_CLASS(AccrualWindow, (), (), (), (day_end_, takes_corrections_, first_, awaits_marks_, is_recorded_))
};

}  // namespace tally
