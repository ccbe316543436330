#include "files/tables/row_time.hpp"

#include <cstring>

#include "market/calendar/local_time.hpp"
#include "files/time_text.hpp"

namespace tally {

void RowTime::refuse(std::string_view cell) const {
  const bool epoch_meant = habit_.epochs && !cell.ends_with('Z');
  throw TimeError("'" + std::string(cell.substr(0, 48)) + "' is not a valid UTC time" +
                  (epoch_meant ? " or Unix timestamp" : ""));
}

// "2024-01-02T14:30:00Z" in our own files, perhaps with a fraction; most rows are of the day of the row before.
bool RowTime::read_documented(std::string_view cell) {
  if (cell.size() < 20 || cell.size() > 30 || cell.back() != 'Z' || cell[10] != 'T' || cell[13] != ':' || cell[16] != ':')
    return false;
  const auto digit = [&](std::size_t at) { return static_cast<unsigned>(static_cast<unsigned char>(cell[at])) - unsigned{'0'}; };
  const auto two = [&](std::size_t at) { return digit(at) > 9 || digit(at + 1) > 9 ? 99 : digit(at) * 10 + digit(at + 1); };
  const std::int64_t hour = two(11), minute = two(14), second = two(17);
  std::int64_t fraction = 0;
  if (cell.size() > 20) {
    if (cell[19] != '.' || cell.size() == 21) return false;
    std::int64_t unit = ns_per_s;
    for (std::size_t at = 20; at + 1 < cell.size(); ++at) {
      if (digit(at) > 9) return false;
      fraction += digit(at) * (unit /= 10);
    }
  }
  if (hour > 23 || minute > 59 || second > 59) return false;
  if (date_.size() != 10 || std::memcmp(cell.data(), date_.data(), 10) != 0) {
    const auto date = written_time(cell.substr(0, 10));
    if (!date || !date->day || cell[4] != '-') return false;
    date_ns_ = *date->day * ns_per_day;
    date_ = cell.substr(0, 10);
  }
  local_ns_ = last_ns_ = date_ns_ + ((hour * 60 + minute) * 60 + second) * ns_per_s + fraction;
  zoned_ = true;
  dated_ = false;
  return true;
}

Time RowTime::at(std::string_view cell, std::string_view of_day) {
  if (of_day.empty() && read_documented(cell)) return {last_ns_};
  auto time = habit_.serial_dates ? serial_date(cell) : written_time(cell, habit_.dates);
  if (!time || !time->day || (zoned_ && !time->east_ns && time->zone.empty())) refuse(cell);
  day_first_ |= time->order == DateOrder::day_first;
  month_first_ |= time->order == DateOrder::month_first;
  if (habit_.serial_times && !time->of_day) time->of_day = 0;
  if (!of_day.empty()) {
    auto second = habit_.serial_dates ? serial_time_of_day(of_day) : std::nullopt;
    if (!second) second = written_time(of_day, habit_.dates);
    if (!second || !second->of_day || second->day) refuse(of_day);
    time->of_day = second->of_day;
    time->east_ns = second->east_ns;
    time->zone = second->zone;
  }
  if (!time->of_day && (habit_.instants_only || !dated_)) refuse(cell);
  local_ns_ = *time->day * ns_per_day + time->of_day.value_or(0);
  if (!time->of_day) return {last_ns_ = local_ns_};
  dated_ = false;
  return {last_ns_ = utc_of(*time, local_ns_, cell)};
}

// The hour that comes twice in autumn is told by the order of the rows.
std::int64_t RowTime::utc_of(const WrittenTime& time, std::int64_t local_ns, std::string_view cell) {
  if (time.east_ns) {
    zoned_ = true;
    return local_ns - *time.east_ns;
  }
  std::optional<Zone> zone = habit_.zone;
  try {
    if (!time.zone.empty()) zone.emplace(time.zone);
  } catch (const ZoneError&) {
    if (!zone)
      throw TimeError("'" + std::string(cell.substr(0, 48)) + "': '" + std::string(time.zone.substr(0, 24)) +
                      "' is an ambiguous time zone. Specify one with --file-zone, e.g. America/Chicago");
  }
  if (!zone) {
    assumed_ = !habit_.utc_known;
    return local_ns;
  }
  const LocalInstants found = instants_of(*zone, local_ns);
  return found.earlier_ns < last_ns_ ? found.later_ns : found.earlier_ns;
}

}  // namespace tally
