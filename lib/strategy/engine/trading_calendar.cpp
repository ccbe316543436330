#include "strategy/engine/trading_calendar.hpp"

#include <algorithm>
#include <charconv>

namespace tally {

std::optional<std::uint32_t> minutes_of_day(std::string_view text) {
  if (text.size() < 4 || text.size() > 5 || text[text.size() - 3] != ':') return std::nullopt;
  const auto number = [](std::string_view digits, std::uint32_t& value) {
    return std::from_chars(digits.begin(), digits.end(), value).ptr == digits.end();
  };
  std::uint32_t hours = 0, minutes = 0;
  if (!number(text.substr(0, text.size() - 3), hours) || !number(text.substr(text.size() - 2), minutes)) return std::nullopt;
  return minutes < 60 && hours * 60 + minutes <= 24 * 60 ? std::optional(hours * 60 + minutes) : std::nullopt;
}

TradingCalendar::TradingCalendar(std::span<const StrategyHours> hours) {
  if (hours.empty()) week_.fill({0, 24 * 60});
  for (const StrategyHours& one : hours) {
    const auto* const weekday = std::ranges::find(weekday_names, one.day);
    if (weekday == weekday_names.end())
      dates_[day_of(one.day)] = {one.open, one.close};
    else
      week_[static_cast<std::size_t>(weekday - weekday_names.begin())] = {one.open, one.close};
  }
}

TradingCalendar::Hours TradingCalendar::hours_of(std::int64_t day) const {
  const auto date = dates_.find(day);
  return date != dates_.end() ? date->second : week_[static_cast<std::size_t>(weekday_index(day))];
}

std::int64_t TradingCalendar::next_trading_day(std::int64_t day) const {
  const std::int64_t last = day + 366;
  for (++day; day < last && !hours_of(day).trades();) ++day;
  return day;
}

}  // namespace tally
