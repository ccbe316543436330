// A moment, a date or a time of day in any of the writings that programs have for them.
//
//   dates        2024-01-31  2024/01/31  20240131  31.01.2024  31/01/2024  01/31/2024  31-Jan-2024  January 31, 2024
//   months       2024-01  Jan 2024, for their first day
//   times        14:30  14:30:05.123  9:30:00 PM  143005
//   both         with a blank, a comma, a semicolon or T between
//   zones        behind a time: Z  UTC  +01:00  GMT-0500  EST  America/New_York
//   epochs       seconds, milli-, micro- or nanoseconds since 1970, told apart by their size
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace tally {

enum class DateOrder { unknown, day_first, month_first };  // of 02/01/2024

struct WrittenTime {
  std::optional<std::int64_t> day;       // since 1970
  std::optional<std::int64_t> of_day;    // ns since midnight
  std::optional<std::int64_t> east_ns;   // of the zone that is told: local time is ahead of UTC by so much
  std::string_view zone;                 // or its name, where it is one of tzdata's or may be several
  DateOrder order = DateOrder::unknown;  // what the date itself tells, as 31/01 does
  bool doubtful = false;                 // day and month may be the other way round, and nothing was known
};

// Nothing where `text` is none of them. `order` is used where the date does not tell.
std::optional<WrittenTime> written_time(std::string_view text, DateOrder order = DateOrder::unknown);

// The day since 1970 of a valid date in the form 2024-01-31. It is much faster than written_time().
std::optional<std::int64_t> iso_day_of(std::string_view text);

// A spreadsheet's serial date from 1927 to 2099, such as 45293 or 45293.604167. A fraction that is not zero is the time of day.
// It is rounded to the second, or to the minute if it has fewer than six decimals.
std::optional<WrittenTime> serial_date(std::string_view text);
// The same for a fraction alone, such as 0.604167.
std::optional<WrittenTime> serial_time_of_day(std::string_view text);

}  // namespace tally
