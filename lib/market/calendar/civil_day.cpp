#include "market/calendar/civil_day.hpp"

#include <date/date.h>

namespace tally {

CivilDay civil_day(std::int64_t day) {
  const date::year_month_day civil{date::sys_days{date::days{day}}};
  return {static_cast<int>(civil.year()), static_cast<unsigned>(civil.month()), static_cast<unsigned>(civil.day())};
}

}  // namespace tally
