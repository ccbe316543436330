// Local date, time and trading calendar values of a strategy's current time step, such as minutes_to_close and first_of_month.
#include "strategy/engine/step_clock.hpp"

#include "market/calendar/civil_day.hpp"
#include "market/calendar/local_time.hpp"
#include "strategy/indicators/state.hpp"

namespace tally::strategy {
namespace {

constexpr std::int64_t clock_day_max = INT64_MAX / ns_per_day - 3;  // leaves room for the day's end in any zone

// An out-of-range time can come only from a damaged checkpoint.
void require_clock_range(bool is_in_range) {
  if (!is_in_range) throw indicators::StateError("the time of the strategy's last step is out of range");
}

}  // namespace

StepClock::StepClock(const Program& program)
    : zone_(program.definition.zone.empty() ? "UTC" : program.definition.zone),
      calendar_(program.extensions.calendar),
      is_intraday_(program.anchor_ns < ns_per_day) {}

void StepClock::set_day(std::int64_t day) {
  require_clock_range(day >= -clock_day_max && day <= clock_day_max);
  day_ = day;
  day_start_ = zone_.start_of(day);
  day_end_ = zone_.start_of(day + 1);
  next_day_ = calendar_.next_trading_day(day);
  hours_ = calendar_.hours_of(day);
}

void StepClock::move_to(std::int64_t closed_at) {
  require_clock_range(closed_at >= -clock_day_max * ns_per_day && closed_at <= clock_day_max * ns_per_day);
  closed_at_ = closed_at;
  const std::int64_t within = closed_at - (is_intraday_ ? 1 : ns_per_day / 2);
  if (within >= day_end_) {
    if (hours_.trades()) day_before_ = day_;
    set_day(zone_.day_number(within));
  }
  require_clock_range(day_ - closed_at / ns_per_day < clock_day_max);
  const bool clocks_change = day_end_ - day_start_ != ns_per_day;
  const std::int64_t local_ns = clocks_change ? local_time_of(zone_, closed_at) - day_ * ns_per_day : closed_at - day_start_;
  minute_ = is_intraday_ ? static_cast<double>(local_ns) / static_cast<double>(60 * ns_per_s) : hours_.close;
}

// Whether today is the first trading day since `first_day`. If no earlier day had bars, the calendar decides.
bool StepClock::is_first_since(std::int64_t first_day) const {
  if (!hours_.trades()) return false;
  return day_before_ == INT64_MIN ? calendar_.next_trading_day(first_day - 1) == day_ : day_before_ < first_day;
}

double StepClock::value_of(ClockField field) const {
  switch (field) {
    case ClockField::minute_of_day:
      return minute_;
    case ClockField::weekday:
      return weekday_index(day_) + 1;
    case ClockField::day_of_month:
      return civil_day(day_).day;
    case ClockField::month:
      return civil_day(day_).month;
    case ClockField::minutes_since_open:
      return minute_ - hours_.open;
    case ClockField::minutes_to_close:
      return hours_.close - minute_;
    case ClockField::first_of_week:
      return is_first_since(first_day_of_week(day_));
    case ClockField::first_of_month:
      return is_first_since(first_day_of_month(day_));
    case ClockField::last_of_week:
      return hours_.trades() && first_day_of_week(next_day_) > day_;
    case ClockField::last_of_month:
      return hours_.trades() && first_day_of_month(next_day_) > day_;
  }
  __builtin_unreachable();
}

}  // namespace tally::strategy
