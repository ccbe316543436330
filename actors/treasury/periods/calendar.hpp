// The treasury's days and months, in the account's time zone.
#pragma once

#include "actors/treasury/draft.hpp"

namespace tally {

// Months since the year 0. Midnight belongs to the month that it begins.
std::int64_t month_number(const TreasuryState& state, Time at);

// The bounds of the day or month that contains `at`. An end is the first instant of the next one.
Time start_of_day(const TreasuryState& state, Time at);
Time end_of_day(const TreasuryState& state, Time at);
Time start_of_month(const TreasuryState& state, Time at);
Time end_of_month(const TreasuryState& state, Time at);

Time start_of_date(const TreasuryState& state, std::int64_t day_number);  // in days since 1970

std::string local_date_text(const TreasuryState& state, Time at);

// Schedules the end-of-day deadline if it is not scheduled yet. Each end of day then schedules the next.
void start_daily_accruals(const TreasuryState& state, TreasuryDraft& draft);

// Stops waiting for the closing marks of the days up to `until`, and accrues those days at current marks. They end no fee period.
void accrue_waiting_days(Time until, TreasuryDraft& draft);

}  // namespace tally
