// The holidays and sessions that a strategy's `calendar` declares, for a market whose broker reports no hours.
//
// A calendar does not filter bars, so the market may trade outside its sessions. A gap in the bars therefore counts as expected
// only if it begins at the end of a session, or if it also occurred in previous weeks.
#pragma once

#include "market/market_data/market_hours.hpp"
#include "strategy/engine/program.hpp"
#include "strategy/engine/trading_calendar.hpp"

namespace tally {

class DeclaredHours {
 public:
  explicit DeclaredHours(const strategy::Program& program);

  // The time at which the bar after `last` should open. `historical_open` is that time according to the previous weeks.
  Time next_open(const LastBar& last, Time historical_open) const;

 private:
  Time instant_on(std::int64_t day, std::int64_t time_of_day_ns) const;

  Zone zone_;
  TradingCalendar calendar_;
};

}  // namespace tally
