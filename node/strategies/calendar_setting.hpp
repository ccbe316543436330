// The `calendar` of a strategy file, and the trading hours that it specifies. The hours are recorded with each version.
#pragma once

#include <filesystem>

#include "messages/strategies.hpp"

namespace tally {

struct CalendarSetting {
  std::optional<std::uint32_t> open, close;  // minutes after midnight
  std::vector<std::string> days;             // empty: Monday to Friday
  std::filesystem::path sessions;            // CSV with market, weekday, start, end, state. Replaces the fields above
  std::filesystem::path holidays;            // columns market, date, kind and local_time
  std::string market;                        // may be empty if each file lists only one market
};

// Throws std::runtime_error with the cause if the setting is invalid or a file cannot be read.
std::vector<StrategyHours> trading_hours_of(const CalendarSetting& setting);

}  // namespace tally
