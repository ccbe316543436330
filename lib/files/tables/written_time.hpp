// Parsing of timestamps, dates and times of day in the formats that common programs write.
//
//   dates        2024-01-31  2024/01/31  20240131  31.01.2024  31/01/2024  01/31/2024  31-Jan-2024  January 31, 2024
//   months       2024-01  Jan 2024 (read as the first day of the month)
//   times        14:30  14:30:05.123  9:30:00 PM  143005
//   timestamps   a date and a time, separated by a space, a comma, a semicolon or T
//   zones        after a time: Z  UTC  +01:00  GMT-0500  EST  America/New_York
//   Unix times   seconds, milli-, micro- or nanoseconds since 1970, distinguished by their number of digits
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace tally {

enum class DateOrder { unknown, day_first, month_first };  // how to read a date such as 02/01/2024

struct WrittenTime {
  std::optional<std::int64_t> day;       // days since 1970
  std::optional<std::int64_t> of_day;    // ns since midnight
  std::optional<std::int64_t> east_ns;   // the specified UTC offset (local time minus UTC)
  std::string_view zone;                 // set instead of the offset for a tzdata name or an ambiguous abbreviation
  DateOrder order = DateOrder::unknown;  // the order that the date itself reveals, as 31/01 does
  bool doubtful = false;                 // day and month are ambiguous, and no order was given
};

// Returns nullopt if `text` has none of the formats above. `order` applies only to ambiguous dates.
std::optional<WrittenTime> written_time(std::string_view text, DateOrder order = DateOrder::unknown);

// The day since 1970 of a valid date in the form 2024-01-31. It is much faster than written_time().
std::optional<std::int64_t> iso_day_of(std::string_view text);

// A spreadsheet's serial date from 1927 to 2099, such as 45293 or 45293.604167. A fraction that is not zero is the time of day.
// It is rounded to the second, or to the minute if it has fewer than six decimals.
std::optional<WrittenTime> serial_date(std::string_view text);
// The same for a fraction alone, such as 0.604167.
std::optional<WrittenTime> serial_time_of_day(std::string_view text);

}  // namespace tally
