// Conversion of a day number (days since 1970-01-01) to year, month and day.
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
