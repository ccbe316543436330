#include "market/calendar/local_time.hpp"

#include <date/tz.h>

namespace tally {

LocalInstants instants_of(const Zone& zone, std::int64_t local_ns) {
  constexpr std::int64_t ns_per_second = 1'000'000'000;
  const std::int64_t second = local_ns / ns_per_second - (local_ns % ns_per_second < 0 ? 1 : 0);
  const date::local_info found = date::locate_zone(zone.name())->get_info(date::local_seconds(std::chrono::seconds(second)));
  const std::int64_t earlier = local_ns - found.first.offset.count() * ns_per_second;
  if (found.result != date::local_info::ambiguous) return {earlier, earlier};
  return {earlier, local_ns - found.second.offset.count() * ns_per_second};
}

std::int64_t local_time_of(const Zone& zone, std::int64_t utc_ns) {
  const std::chrono::nanoseconds utc(utc_ns);
  const date::sys_seconds second(date::floor<std::chrono::seconds>(utc));
  return (utc + date::locate_zone(zone.name())->get_info(second).offset).count();
}

}  // namespace tally
