// Determines the calendar day (in days since 1970-01-01) that a bar's P&L belongs to.
#include "app/backtest/results/trading_day.hpp"

namespace tally::backtest {
namespace {

// A daily bar that is stamped before 15:00 opens that day's session. A later stamp opens the next day's, as in FX and futures.
constexpr std::int64_t evening_session_ns = 15 * 3'600 * ns_per_s;

[[gnu::noinline]] std::int64_t trading_day_in_zones(const Config& config, const BarSource& source, Time closed_at) {
  const Zone& statistics_zone = config.statistics.zone;
  const std::int64_t last_instant = closed_at.ns - 1;
  if (config.timeframe_ns < ns_per_day) return statistics_zone.day_number(last_instant);
  static const Zone utc("UTC");
  const Zone file_zone = source.words.file_zone.empty() ? utc : Zone(source.words.file_zone);
  for (const Zone& zone : {file_zone, statistics_zone})
    if (zone.day_start(closed_at.ns) == closed_at.ns) return zone.day_number(last_instant);
  return file_zone.day_number(source.stamped_at_end ? last_instant : closed_at.ns - evening_session_ns);
}

}  // namespace

std::int64_t trading_day_of(const Config& config, const BarSource& source, Time closed_at) {
  if (config.timeframe_ns >= ns_per_day && closed_at.ns % ns_per_day == 0) return closed_at.ns / ns_per_day - 1;  // midnight UTC
  return trading_day_in_zones(config, source, closed_at);
}

bool have_same_trading_days(const BarSource& a, const BarSource& b) {
  return a.stamped_at_end == b.stamped_at_end && a.words.file_zone == b.words.file_zone;
}

}  // namespace tally::backtest
