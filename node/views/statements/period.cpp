// Parses report periods such as 2026-03, 2026-Q1 or a range of days, in the account's time zone.
#include "node/views/statements/period.hpp"

#include <algorithm>
#include <limits>
#include <optional>

#include "market/calendar/civil_day.hpp"
#include "market/calendar/local_time.hpp"
#include "node/core/failure.hpp"

namespace tally {
namespace {

constexpr int first_report_year = 1970;
constexpr int last_report_year = 2200;

std::string two_digit_text(std::int64_t number) { return (number < 10 ? "0" : "") + std::to_string(number); }

// `month` may exceed 12.
Time month_start(int year, int month, const Zone& zone) {
  const std::string date = std::to_string(year + (month - 1) / 12) + '-' + two_digit_text((month - 1) % 12 + 1) + "-01";
  return {zone.start_of(day_of(date))};
}

// Parses `text`. Returns 0 unless it is a number from `least` to `most`.
int number_within(std::string_view text, int least, int most) {
  if (text.empty() || !std::ranges::all_of(text, [](char c) { return c >= '0' && c <= '9'; })) return 0;
  const int number = std::stoi(std::string(text));
  return number >= least && number <= most ? number : 0;
}

int year_of_text(std::string_view text) { return number_within(text.substr(0, 4), first_report_year, last_report_year); }

std::optional<ReportPeriod> calendar_period(std::string_view text, const Zone& zone) {
  const int year = year_of_text(text);
  int month = 1, months = 12;
  if (text.size() == 7 && text[4] == '-') {
    const bool quarter = text[5] == 'Q';
    months = quarter ? 3 : 1;
    month = quarter ? number_within(text.substr(6), 1, 4) * 3 - 2 : number_within(text.substr(5), 1, 12);
  } else if (text.size() != 4) {
    return std::nullopt;
  }
  if (year == 0 || month < 1) return std::nullopt;
  return ReportPeriod{std::string(text), month_start(year, month, zone), month_start(year, month + months, zone), true};
}

std::optional<ReportPeriod> day_range(std::string_view text, const Zone& zone) {
  const std::size_t dots = text.find("..");
  if (dots == std::string_view::npos) return std::nullopt;
  const std::string_view first = text.substr(0, dots), last = text.substr(dots + 2);
  if (year_of_text(first) == 0 || year_of_text(last) == 0) return std::nullopt;
  try {
    if (day_of(last) < day_of(first)) throw BadRequest("the period " + std::string(text) + " ends before it begins");
    return ReportPeriod{std::string(text), {zone.start_of(day_of(first))}, {zone.start_of(day_of(last) + 1)}, false};
  } catch (const ZoneError&) {
    return std::nullopt;
  }
}

}  // namespace

ReportPeriod report_period(std::string_view text, const Zone& zone) {
  if (text == "all") return {"all", {}, {std::numeric_limits<std::int64_t>::max()}, false};
  if (auto period = calendar_period(text, zone)) return *period;
  if (auto period = day_range(text, zone)) return *period;
  throw BadRequest("'" + std::string(text.substr(0, 40)) +
                   "' is not a period. Write 2026-03, 2026-Q1, 2026, 2026-03-05..2026-04-20 or all");
}

Time year_start(Time at, const Zone& zone) { return month_start(civil_day(zone.day_number(at.ns)).year, 1, zone); }

Time next_month_start(Time at, const Zone& zone) {
  const CivilDay day = civil_day(zone.day_number(at.ns));
  return month_start(day.year, static_cast<int>(day.month) + 1, zone);
}

// On the day when the clocks change, the offset from UTC is the one at the day's start or the one at its end.
std::string local_time_text(Time at, const Zone& zone) {
  const std::int64_t day = zone.day_number(at.ns);
  std::int64_t since_midnight = at.ns - zone.day_start(at.ns);
  const std::int64_t from_end = ns_per_day - (zone.day_end(at.ns) - at.ns);
  if (from_end != since_midnight && instants_of(zone, day * ns_per_day + from_end).later_ns == at.ns) since_midnight = from_end;
  const std::int64_t seconds = since_midnight / ns_per_s;
  return date_text(day) + ' ' + two_digit_text(seconds / 3600) + ':' + two_digit_text(seconds / 60 % 60) + ':' +
         two_digit_text(seconds % 60);
}

}  // namespace tally
