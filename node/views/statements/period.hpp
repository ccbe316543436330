// A range of local days that a report covers.
#pragma once

#include <string>
#include <string_view>

#include "market/calendar/zone.hpp"
#include "messages/ids.hpp"

namespace tally {

struct ReportPeriod {
  std::string label;      // the period as the user typed it
  Time from;              // zero: since inception
  Time to;                // exclusive
  bool closable = false;  // a calendar month, quarter or year
};

// "2026-03", "2026-Q1", "2026", "2026-03-05..2026-04-20" (both days included) or "all". Throws BadRequest.
ReportPeriod report_period(std::string_view text, const Zone& zone);

Time year_start(Time at, const Zone& zone);
Time next_month_start(Time at, const Zone& zone);
std::string local_time_text(Time at, const Zone& zone);  // "2026-03-05 14:30:00"

}  // namespace tally
