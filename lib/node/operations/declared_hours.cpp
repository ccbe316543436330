// Predicts when the next bar should open, from the sessions and holidays in a strategy's calendar. `usual` is the prediction from
// the bars of previous weeks.
#include "node/operations/declared_hours.hpp"

#include "market/calendar/local_time.hpp"

namespace tally {

DeclaredHours::DeclaredHours(const strategy::Program& program)
    : zone_(program.definition.zone.empty() ? "UTC" : program.definition.zone), calendar_(program.extensions.calendar) {}

Time DeclaredHours::instant_on(std::int64_t day, std::int64_t time_of_day_ns) const {
  return Time{instants_of(zone_, day * ns_per_day + time_of_day_ns).earlier_ns};
}

Time DeclaredHours::next_open(const LastBar& last, Time usual) const {
  constexpr std::int64_t one_minute = 60 * ns_per_s;
  constexpr std::int64_t quiet_ns = 5 * one_minute;  // a thin market may have no trade in its last minutes
  if (last.length_ns > ns_per_day) return usual;
  const bool is_daily = last.length_ns == ns_per_day;
  const std::int64_t day = zone_.day_number(last.closed_at.ns - (is_daily ? ns_per_day / 2 : 1));
  if (const TradingCalendar::Hours hours = calendar_.hours_of(day); hours.trades()) {
    const std::int64_t next = calendar_.next_trading_day(day);
    if (is_daily) return std::max(usual, last.closed_at + (next - day - 1) * ns_per_day);
    const std::int64_t past_close = last.closed_at - instant_on(day, hours.close * one_minute);
    if (past_close >= -quiet_ns && past_close < last.length_ns)
      return std::max(usual, instant_on(next, calendar_.hours_of(next).open * one_minute));
  }
  // Extended hours resume at their usual time of day. A market that reopens on a weekend does so every week.
  constexpr int last_weekday = 4;
  const std::int64_t usual_day = zone_.day_number(usual.ns);
  const bool is_holiday = weekday_index(usual_day) <= last_weekday && !calendar_.hours_of(usual_day).trades();
  if (is_daily || usual == last.closed_at || !is_holiday) return usual;
  return instant_on(calendar_.next_trading_day(usual_day), local_time_of(zone_, usual.ns) - usual_day * ns_per_day);
}

}  // namespace tally
