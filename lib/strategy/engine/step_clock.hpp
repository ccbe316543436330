// The local date and time of a strategy's time steps.
//
// A step belongs to the local day in which its bars end. Daily and longer bars belong to the day of the time 12 hours before
// their close, so it does not matter whether they are stamped with the end of the session or with midnight UTC.
#pragma once

#include "strategy/engine/trading_calendar.hpp"
#include "strategy/engine/program.hpp"

namespace tally::strategy {

class StepClock {
 public:
  explicit StepClock(const Program& program);

  // `closed_at` must never decrease.
  void move_to(std::int64_t closed_at);

  double value_of(ClockField field) const;  // conditions are 1 or 0
  // The day of the step, or the day before if the calendar's session has not opened yet.
  std::int64_t session() const { return is_intraday_ && minute_ <= hours_.open ? day_ - 1 : day_; }
  std::int64_t next_trading_day_start() const { return zone_.start_of(next_day_); }

  template <class Self, class Visitor>
  static void fields(Self& self, Visitor& visit) {
    visit(self.closed_at_, self.day_, self.day_before_);
    if constexpr (Visitor::reads)
      if (self.closed_at_ != INT64_MIN) self.set_day(self.day_), self.move_to(self.closed_at_);
  }

 private:
  void set_day(std::int64_t day);
  bool is_first_since(std::int64_t first_day) const;

  Zone zone_;
  TradingCalendar calendar_;
  bool is_intraday_;
  std::int64_t closed_at_ = INT64_MIN;
  std::int64_t day_ = INT64_MIN;
  std::int64_t day_before_ = INT64_MIN;  // the last earlier trading day that had a step
  // Derived from the members above, and not part of a checkpoint.
  std::int64_t day_start_ = INT64_MIN, day_end_ = INT64_MIN, next_day_ = 0;
  TradingCalendar::Hours hours_;
  double minute_ = 0;
};

}  // namespace tally::strategy
