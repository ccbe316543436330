// Conversion between UTC and the local time of a time zone.
#pragma once

#include "market/calendar/zone.hpp"

namespace tally {

// The UTC instants of a local time. They differ only in the hour that repeats when daylight saving time ends. A time in the hour
// that is skipped when it begins is converted with the offset from before the change.
struct LocalInstants {
  std::int64_t earlier_ns = 0;  // UTC
  std::int64_t later_ns = 0;
};
LocalInstants instants_of(const Zone& zone, std::int64_t local_ns);

// Converts a UTC instant to nanoseconds since 1970-01-01T00:00 local time.
std::int64_t local_time_of(const Zone& zone, std::int64_t utc_ns);

}  // namespace tally
