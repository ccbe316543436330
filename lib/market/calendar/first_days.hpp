// The first day of a week and of a month. Days are counted from 1970-01-01, and a week starts on Monday.
#pragma once

#include "market/calendar/civil_day.hpp"

namespace tally {

constexpr int weekday_index(std::int64_t day) { return static_cast<int>(((day + 3) % 7 + 7) % 7); }  // Monday is 0
constexpr std::int64_t first_day_of_week(std::int64_t day) { return day - weekday_index(day); }
inline std::int64_t first_day_of_month(std::int64_t day) { return day - civil_day(day).day + 1; }

}  // namespace tally
