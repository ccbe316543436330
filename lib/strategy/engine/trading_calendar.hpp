// The days and hours at which a market is open, in its local time.
#pragma once

#include <array>
#include <map>
#include <span>
#include <string_view>

#include "market/calendar/first_days.hpp"
#include "market/calendar/zone.hpp"
#include "messages/strategies.hpp"

namespace tally {

inline constexpr std::array<std::string_view, 7> weekday_names = {"monday", "tuesday",  "wednesday", "thursday",
                                                                  "friday", "saturday", "sunday"};

// Parses "9:30" or "09:30" as minutes after midnight, up to "24:00". Returns nullopt for any other text.
std::optional<std::uint32_t> minutes_of_day(std::string_view text);

class TradingCalendar {
 public:
  struct Hours {
    std::uint32_t open = 0, close = 0;  // minutes after midnight
    bool trades() const { return close > open; }
  };

  // Without any hours, the market never closes. Throws ZoneError if a day is neither a weekday nor a date.
  explicit TradingCalendar(std::span<const StrategyHours> hours);

  Hours hours_of(std::int64_t day) const;
  // The first trading day after `day`, at most a year later.
  std::int64_t next_trading_day(std::int64_t day) const;

 private:
  std::array<Hours, weekday_names.size()> week_{};
  std::map<std::int64_t, Hours> dates_;
};

}  // namespace tally
