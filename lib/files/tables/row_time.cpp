// Conversion of the date and time cells of successive table rows to UTC. `east_ns` is a UTC offset, local time minus UTC.
#include "files/tables/row_time.hpp"

#include <cstring>

#include "market/calendar/local_time.hpp"
#include "files/tables/cell_formats.hpp"
#include "files/time_text.hpp"

namespace tally {
namespace {

// Parses two digits. Returns 99 if either character is not a digit.
[[gnu::always_inline]] inline unsigned two_digit_value(const char* text) {
  const unsigned tens = static_cast<unsigned char>(text[0] - '0'), ones = static_cast<unsigned char>(text[1] - '0');
  return tens > 9 || ones > 9 ? 99 : tens * 10 + ones;
}

// The nanoseconds since midnight of HH:MM or HH:MM:SS; negative if the text is neither.
[[gnu::always_inline]] inline std::int64_t clock_ns(const char* text, std::size_t size) {
  const std::int64_t hour = two_digit_value(text), minute = two_digit_value(text + 3);
  const std::int64_t second = size == 5 ? 0 : text[5] == ':' ? two_digit_value(text + 6) : 99;
  return text[2] != ':' || hour > 23 || minute > 59 || second > 59 ? -1 : ((hour * 60 + minute) * 60 + second) * ns_per_s;
}

}  // namespace

void RowTime::throw_invalid_time(std::string_view cell) const {
  const bool mention_unix_time = settings_.epochs && !cell.ends_with('Z');
  throw TimeError("'" + std::string(cell.substr(0, 48)) + "' is not a valid UTC time" +
                  (mention_unix_time ? " or Unix timestamp" : ""));
}

// Fast path for the standard format "2024-01-02T14:30:00Z", with an optional fraction. The date is cached, because most rows have
// the same date as the previous row.
bool RowTime::read_standard_format(std::string_view cell) {
  if (cell.size() < 20 || cell.size() > 30 || cell.back() != 'Z' || cell[10] != 'T' || cell[13] != ':' || cell[16] != ':')
    return false;
  const auto digit = [&](std::size_t at) { return static_cast<unsigned>(static_cast<unsigned char>(cell[at])) - unsigned{'0'}; };
  const std::int64_t of_day = clock_ns(&cell[11], 8);
  std::int64_t fraction = 0;
  if (cell.size() > 20) {
    if (cell[19] != '.' || cell.size() == 21) return false;
    std::int64_t unit = ns_per_s;
    for (std::size_t at = 20; at + 1 < cell.size(); ++at) {
      if (digit(at) > 9) return false;
      fraction += digit(at) * (unit /= 10);
    }
  }
  if (of_day < 0) return false;
  if (date_.size() != 10 || std::memcmp(cell.data(), date_.data(), 10) != 0) {
    const auto date = written_time(cell.substr(0, 10));
    if (!date || !date->day || cell[4] != '-') return false;
    date_ns_ = *date->day * ns_per_day;
    date_ = cell.substr(0, 10);
  }
  local_ns_ = last_ns_ = date_ns_ + of_day + fraction;
  pattern_.cell.clear();
  offset_seen_ = true;
  dates_only_ = false;
  return true;
}

// Fast path for a date in the same month as the previous one. Days up to 28 exist in every month, so they need no further check.
[[gnu::always_inline]] inline bool RowTime::read_iso_date(std::string_view cell) {
  if (cell.size() != 10 || settings_.instants_only || settings_.serial_dates || settings_.serial_times) return false;
  const std::int64_t day_of_month = two_digit_value(&cell[8]);
  if (!day_before_month_ || day_of_month < 1 || day_of_month > 28 ||
      std::memcmp(cell.data(), month_.data(), month_.size()) != 0) {
    const auto day = iso_day_of(cell);
    if (!day) return false;
    std::memcpy(month_.data(), cell.data(), month_.size());
    day_before_month_ = *day - day_of_month;
  }
  local_ns_ = last_ns_ = (*day_before_month_ + day_of_month) * ns_per_day;
  return true;
}

[[gnu::always_inline]] inline bool RowTime::read_cached_format(std::string_view cell) {
  const std::string_view pattern = pattern_.cell;
  const std::size_t at = pattern_.clock_at, end = at + pattern_.clock_size;
  if (pattern.empty() || cell.size() != pattern.size() || std::memcmp(cell.data(), pattern.data(), at) != 0) return false;
  if (end != cell.size() && cell.substr(end) != pattern.substr(end)) return false;
  const std::int64_t of_day = clock_ns(&cell[at], pattern_.clock_size);
  if (of_day < 0) return false;
  local_ns_ = pattern_.midnight_ns + of_day;
  last_ns_ = local_ns_ - pattern_.east_ns;
  return true;
}

// Caches the timestamp just parsed for read_cached_format(). Call only if its UTC offset is fixed for the whole day.
void RowTime::cache_format(std::string_view cell, std::int64_t of_day_ns) {
  const std::size_t colon = cell.find(':');
  if (colon == std::string_view::npos || colon < 2 || colon + 3 > cell.size()) return;
  if (cell.find_first_of("mM", colon) != std::string_view::npos) return;  // AM and PM
  const std::size_t at = colon - 2, size = at + 8 <= cell.size() && cell[at + 5] == ':' ? 8 : 5;
  const std::int64_t clock = clock_ns(&cell[at], size);
  if (clock == of_day_ns - of_day_ns % ns_per_s)
    pattern_ = {std::string(cell), at, size, local_ns_ - clock, local_ns_ - last_ns_};
}

Time RowTime::at(std::string_view cell, std::string_view of_day) {
  if (of_day.empty() && ((dates_only_ ? read_iso_date(cell) : read_cached_format(cell)) || read_standard_format(cell)))
    return {last_ns_};
  return parse_any_format(cell, of_day);
}

Time RowTime::parse_any_format(std::string_view cell, std::string_view of_day) {
  pattern_.cell.clear();
  auto time = settings_.serial_dates ? serial_date(cell) : written_time(cell, settings_.dates);
  if (!time || !time->day || (offset_seen_ && !time->east_ns && time->zone.empty())) throw_invalid_time(cell);
  day_first_ |= time->order == DateOrder::day_first;
  month_first_ |= time->order == DateOrder::month_first;
  if (settings_.dates == DateOrder::unknown) settings_.dates = time->order;
  if (time->order != DateOrder::unknown && time->order != settings_.dates)
    throw TimeError("'" + std::string(cell.substr(0, 48)) + "': " + mixed_date_orders_text);
  if (time->doubtful) throw TimeError("'" + std::string(cell.substr(0, 48)) + "' " + ambiguous_date_text);
  if (settings_.serial_times && !time->of_day) time->of_day = 0;
  if (!of_day.empty()) {
    auto clock_time = settings_.serial_dates ? serial_time_of_day(of_day) : std::nullopt;
    if (!clock_time) clock_time = written_time(of_day, settings_.dates);
    if (!clock_time || !clock_time->of_day || clock_time->day) throw_invalid_time(of_day);
    time->of_day = clock_time->of_day;
    time->east_ns = clock_time->east_ns;
    time->zone = clock_time->zone;
  }
  if (!time->of_day && (settings_.instants_only || !dates_only_)) throw_invalid_time(cell);
  local_ns_ = *time->day * ns_per_day + time->of_day.value_or(0);
  if (!time->of_day) return {last_ns_ = local_ns_};
  dates_only_ = false;
  last_ns_ = utc_of(*time, local_ns_, cell);
  const bool fixed_offset = time->east_ns || (!settings_.zone && time->zone.empty());
  if (of_day.empty() && fixed_offset) cache_format(cell, *time->of_day);
  return {last_ns_};
}

// The hour that repeats when daylight saving time ends is disambiguated by the order of the rows.
std::int64_t RowTime::utc_of(const WrittenTime& time, std::int64_t local_ns, std::string_view cell) {
  if (time.east_ns) {
    offset_seen_ = true;
    return local_ns - *time.east_ns;
  }
  std::optional<Zone> zone = settings_.zone;
  try {
    if (!time.zone.empty()) zone.emplace(time.zone);
  } catch (const ZoneError&) {
    if (!zone)
      throw TimeError("'" + std::string(cell.substr(0, 48)) + "': '" + std::string(time.zone.substr(0, 24)) +
                      "' is an ambiguous time zone. Specify one with --file-zone, e.g. America/Chicago");
  }
  if (!zone) {
    utc_assumed_ = !settings_.utc_known;
    return local_ns;
  }
  const LocalInstants found = instants_of(*zone, local_ns);
  return found.earlier_ns < last_ns_ ? found.later_ns : found.earlier_ns;
}

}  // namespace tally
