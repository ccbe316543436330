// When the clocks of a zone show a local time.
#pragma once

#include "market/calendar/zone.hpp"

namespace tally {

// Both are the same but where summer time ends, when an hour comes twice, and where it begins: of an hour that is left out the
// earlier one is taken as if the clock had not been put forward yet.
struct LocalInstants {
  std::int64_t earlier_ns = 0;  // UTC
  std::int64_t later_ns = 0;
};
LocalInstants instants_of(const Zone& zone, std::int64_t local_ns);

// What the clocks of the zone show at that instant, in ns since 1970-01-01T00:00 local time.
std::int64_t local_time_of(const Zone& zone, std::int64_t utc_ns);

}  // namespace tally
