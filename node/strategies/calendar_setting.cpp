// Builds a strategy's trading hours from its `calendar` setting and from the CSV files of sessions and holidays.
#include "node/strategies/calendar_setting.hpp"

#include <algorithm>
#include <functional>

#include "files/tables/table_file.hpp"
#include "strategy/engine/trading_calendar.hpp"

namespace tally {
namespace {

constexpr std::uint32_t whole_day_minutes = 24 * 60;

// "09:30", "09:30:00", or "1.00:00:00" for the end of the day.
std::uint32_t calendar_minute(const std::filesystem::path& file, std::string_view text) {
  if (text == "1.00:00:00") return whole_day_minutes;
  if (const auto minutes = minutes_of_day(text.substr(0, text.find(':', text.find(':') + 1)))) return *minutes;
  throw std::runtime_error(file.string() + ": '" + std::string(text) + "' is not a time of day, such as 09:30:00");
}

void for_rows_of_market(TableFile& rows, const std::filesystem::path& file, const std::string& market,
                        const std::function<void()>& visit_row) {
  const auto column = market.empty() ? rows.column("market") : rows.required_column("market");
  std::string selected = market;
  bool found = false;
  while (rows.next()) {
    if (column && selected.empty()) selected = rows.cell(*column);
    if (!column || rows.cell(*column) == selected)
      found = true, visit_row();
    else if (market.empty())
      throw std::runtime_error(file.string() + " lists several markets. Choose one with calendar.market");
  }
  if (!found) throw std::runtime_error(file.string() + " has no rows" + (market.empty() ? "" : " for market '" + market + "'"));
}

StrategyHours& hours_on(std::vector<StrategyHours>& all, const StrategyHours& fresh) {
  const auto known = std::ranges::find(all, fresh.day, &StrategyHours::day);
  return known != all.end() ? *known : all.emplace_back(fresh);
}

// A day with several sessions lasts from the first open to the last close.
std::vector<StrategyHours> week_of_file(const CalendarSetting& setting) {
  if (setting.open || setting.close || !setting.days.empty())
    throw std::runtime_error("'sessions' replaces 'open', 'close' and 'days'. Remove one or the other");
  TableFile rows(setting.sessions);
  const std::size_t day = rows.required_column("weekday"), start = rows.required_column("start"),
                    end = rows.required_column("end");
  const auto state = rows.column("state");
  std::vector<StrategyHours> week;
  for_rows_of_market(rows, setting.sessions, setting.market, [&] {
    if (state && rows.cell(*state) != "market") return;
    const StrategyHours session{std::string(rows.cell(day)), calendar_minute(setting.sessions, rows.cell(start)),
                                calendar_minute(setting.sessions, rows.cell(end))};
    StrategyHours& hours = hours_on(week, session);
    hours.open = std::min(hours.open, session.open);
    hours.close = std::max(hours.close, session.close);
  });
  return week;
}

std::vector<StrategyHours> week_of_keys(const CalendarSetting& setting) {
  std::vector<std::string> days = setting.days;
  if (days.empty()) days.assign(weekday_names.begin(), weekday_names.begin() + 5);
  std::vector<StrategyHours> week;
  for (const std::string& day : days) hours_on(week, {day, setting.open.value_or(0), setting.close.value_or(whole_day_minutes)});
  return week;
}

void add_holidays(const CalendarSetting& setting, std::vector<StrategyHours>& all) {
  const TradingCalendar usual(all);
  TableFile rows(setting.holidays, chain_table);
  const std::size_t date = rows.required_column("date");
  const auto kind = rows.column("kind");
  for_rows_of_market(rows, setting.holidays, setting.market, [&] {
    const std::string_view row_kind = kind ? rows.cell(*kind) : "holiday";
    if (row_kind != "holiday" && row_kind != "early_close" && row_kind != "late_open") return;
    const std::int64_t day = rows.day_of(date);
    StrategyHours& hours = hours_on(all, {date_text(day), usual.hours_of(day).open, usual.hours_of(day).close});
    if (row_kind == "holiday")
      hours.open = hours.close = 0;
    else if (hours.close > 0)
      (row_kind == "late_open" ? hours.open : hours.close) =
          calendar_minute(setting.holidays, rows.cell(rows.required_column("local_time")));
  });
}

}  // namespace

std::vector<StrategyHours> trading_hours_of(const CalendarSetting& setting) {
  std::vector<StrategyHours> all = setting.sessions.empty() ? week_of_keys(setting) : week_of_file(setting);
  if (all.empty()) throw std::runtime_error(setting.sessions.string() + " has no session in the state 'market'");
  for (const StrategyHours& hours : all) {
    if (std::ranges::find(weekday_names, hours.day) == weekday_names.end())
      throw std::runtime_error("'" + hours.day + "' is not a weekday. Use monday to sunday");
    if (hours.close <= hours.open) throw std::runtime_error("'close' must be later than 'open'. A session cannot cross midnight");
  }
  if (!setting.holidays.empty()) add_holidays(setting, all);
  return all;
}

}  // namespace tally
