// Predicts when the next bar should open. It corrects the prediction from previous weeks' bars with the sessions and holidays in
// a strategy's calendar.
#include "node/operations/declared_hours.hpp"

#include "market/calendar/local_time.hpp"

namespace tally {

DeclaredHours::DeclaredHours(const strategy::Program& program)
    : zone_(program.definition.zone.empty() ? "UTC" : program.definition.zone), calendar_(program.extensions.calendar) {}

Time DeclaredHours::instant_on(std::int64_t day, std::int64_t time_of_day_ns) const {
  return Time{instants_of(zone_, day * ns_per_day + time_of_day_ns).earlier_ns};
}

Time DeclaredHours::next_open(const LastBar& last, Time historical_open) const {
  constexpr std::int64_t one_minute = 60 * ns_per_s;
  constexpr std::int64_t close_tolerance_ns = 5 * one_minute;  // a thin market may have no trade in its last minutes
  if (last.length_ns > ns_per_day) return historical_open;
  const bool is_daily = last.length_ns == ns_per_day;
  const std::int64_t day = zone_.day_number(last.closed_at.ns - (is_daily ? ns_per_day / 2 : 1));
  if (const TradingCalendar::Hours hours = calendar_.hours_of(day); hours.trades()) {
    const std::int64_t next = calendar_.next_trading_day(day);
    if (is_daily) return std::max(historical_open, last.closed_at + (next - day - 1) * ns_per_day);
    const std::int64_t past_close = last.closed_at - instant_on(day, hours.close * one_minute);
    if (past_close >= -close_tolerance_ns && past_close < last.length_ns)
      return std::max(historical_open, instant_on(next, calendar_.hours_of(next).open * one_minute));
  }
  // An extended-hours session resumes at its usual time of day. Only weekdays can be holidays, because a market that reopens on a
  // weekend does so every week.
  constexpr int last_weekday = 4;
  const std::int64_t historical_day = zone_.day_number(historical_open.ns);
  const bool is_holiday = weekday_index(historical_day) <= last_weekday && !calendar_.hours_of(historical_day).trades();
  if (is_daily || historical_open == last.closed_at || !is_holiday) return historical_open;
  return instant_on(calendar_.next_trading_day(historical_day),
                    local_time_of(zone_, historical_open.ns) - historical_day * ns_per_day);
}

}  // namespace tally
