#include "market/calendar/zone.hpp"

#include <date/tz.h>

#include <charconv>
#include <utility>

namespace tally {
namespace {

using std::chrono::seconds;

constexpr std::int64_t ns_per_second = 1'000'000'000;

const date::time_zone& rules(const void* zone) { return *static_cast<const date::time_zone*>(zone); }

date::sys_seconds second_of(std::int64_t utc_ns) {
  const std::int64_t rounded_down = utc_ns / ns_per_second - (utc_ns % ns_per_second < 0 ? 1 : 0);
  return date::sys_seconds(seconds(rounded_down));
}

date::year_month_day civil(std::int64_t day_number) { return date::sys_days(date::days(static_cast<int>(day_number))); }

const date::time_zone* find(std::string_view name) {
  try {
    return date::locate_zone(std::string(name));
  } catch (const std::runtime_error&) {
    return nullptr;
  }
}

// Most accounts use UTC, which has no rules. Loading the database takes milliseconds, and a lookup costs more than a bar.
bool is_utc(const void* zone) { return zone == nullptr; }

// Old names that markets are still known by. Not every system's tzdata has them: Debian 13 keeps them in tzdata-legacy.
std::string_view name_today(std::string_view name) {
  static constexpr std::pair<std::string_view, std::string_view> old_names[] = {
      {"US/Eastern", "America/New_York"},     {"US/Central", "America/Chicago"},
      {"US/Mountain", "America/Denver"},      {"US/Pacific", "America/Los_Angeles"},
      {"US/Arizona", "America/Phoenix"},      {"US/Alaska", "America/Anchorage"},
      {"US/Hawaii", "Pacific/Honolulu"},      {"Canada/Eastern", "America/Toronto"},
      {"Canada/Central", "America/Winnipeg"}, {"Canada/Mountain", "America/Edmonton"},
      {"Canada/Pacific", "America/Vancouver"}, {"GB", "Europe/London"},
      {"Japan", "Asia/Tokyo"},                {"Hongkong", "Asia/Hong_Kong"},
      {"Singapore", "Asia/Singapore"},        {"PRC", "Asia/Shanghai"},
      {"ROK", "Asia/Seoul"},                  {"Asia/Calcutta", "Asia/Kolkata"},
      {"NZ", "Pacific/Auckland"},             {"Australia/NSW", "Australia/Sydney"},
  };
  for (const auto& [old, today] : old_names)
    if (name == old) return today;
  return {};
}

// Changes of a zone are tabled up to 2037, those that no rule gives (Ramadan in Morocco) for longer. After its last one a year is
// as one of before whose March begins on the same weekday: from there to the next February the rules of all zones go by weekdays.
// Answers how many days before `day_number` the same day of such a year is; 0 where the table knows more.
std::int64_t days_back(const date::time_zone& rules, std::int64_t day_number) {
  constexpr date::sys_days table_ends{date::year(2038) / 3 / 1};
  const date::sys_days day{date::days(static_cast<int>(day_number))};
  if (day < table_ends || rules.get_info(date::sys_seconds(day)).end < date::sys_days(date::year(3000) / 1 / 1)) return 0;
  const auto march = [](date::year year) { return date::sys_days(year / 3 / 1); };
  const date::year_month_day civil_day(day);
  const date::sys_days began = march(civil_day.year() - date::years(civil_day.month() < date::March ? 1 : 0));
  date::year like(2037);
  while ((began - march(like)).count() % 7 != 0) --like;
  return (began - march(like)).count();
}

}  // namespace

Zone::Zone(std::string_view name) : rules_(nullptr) {
  if (name == "UTC") return;
  rules_ = find(name);
  if (!rules_) rules_ = find(name_today(name));
  if (!rules_)
    throw ZoneError("'" + std::string(name) + "' is not a known time zone. Use an IANA name such as Europe/Oslo or UTC");
}

const std::string& Zone::name() const {
  static const std::string utc = "UTC";
  return is_utc(rules_) ? utc : rules(rules_).name();
}

std::int64_t Zone::start_of(std::int64_t day_number) const {
  if (is_utc(rules_)) return day_number * 86'400 * ns_per_second;
  const std::int64_t back = days_back(rules(rules_), day_number);
  const date::local_seconds midnight{date::local_days(date::days(static_cast<int>(day_number - back)))};
  const date::local_info found = rules(rules_).get_info(midnight);
  const date::sys_seconds start = found.result == date::local_info::nonexistent
                                      ? found.first.end
                                      : date::sys_seconds(midnight.time_since_epoch() - found.first.offset);
  return (start + date::days(back)).time_since_epoch().count() * ns_per_second;
}

std::int64_t Zone::day_number(std::int64_t utc_ns) const {
  const date::sys_seconds instant = second_of(utc_ns);
  if (is_utc(rules_)) return date::floor<date::days>(instant).time_since_epoch().count();
  const date::days back(days_back(rules(rules_), date::floor<date::days>(instant).time_since_epoch().count()));
  const seconds local = instant.time_since_epoch() + rules(rules_).get_info(instant - back).offset;
  const std::int64_t shown = date::floor<date::days>(local).count();
  return start_of(shown + 1) <= utc_ns ? shown + 1 : shown;
}

std::int64_t Zone::day_start(std::int64_t utc_ns) const { return start_of(day_number(utc_ns)); }

std::int64_t Zone::day_end(std::int64_t utc_ns) const { return start_of(day_number(utc_ns) + 1); }

std::string Zone::date(std::int64_t utc_ns) const { return date_text(day_number(utc_ns)); }

std::string date_text(std::int64_t day_number) {
  const date::year_month_day day = civil(day_number);
  const auto padded = [](std::int64_t number, std::size_t width) {
    const std::string digits = std::to_string(number);
    return digits.size() < width ? std::string(width - digits.size(), '0') + digits : digits;
  };
  return padded(static_cast<int>(day.year()), 4) + '-' + padded(static_cast<unsigned>(day.month()), 2) + '-' +
         padded(static_cast<unsigned>(day.day()), 2);
}

std::int64_t day_of(std::string_view iso) {
  const auto fail = [&]() -> int {
    throw ZoneError("'" + std::string(iso) + "' is not a valid date. Expected a date such as 2024-03-31");
  };
  const auto number = [&](std::size_t at, std::size_t size) {
    unsigned value = 0;
    const char* const last = iso.data() + at + size;
    const auto [end, code] = std::from_chars(iso.data() + at, last, value);
    return code == std::errc() && end == last ? static_cast<int>(value) : fail();
  };
  if (iso.size() != 10 || iso[4] != '-' || iso[7] != '-') fail();
  const date::year_month_day day = date::year(number(0, 4)) / number(5, 2) / number(8, 2);
  if (!day.ok()) fail();
  return date::sys_days(day).time_since_epoch().count();
}

}  // namespace tally
