// Year, month and day of a day since 1970.
#pragma once

#include <cstdint>

namespace tally {

struct CivilDay {
  int year = 1970;
  unsigned month = 1;
  unsigned day = 1;
};
CivilDay civil_day(std::int64_t day);

}  // namespace tally
