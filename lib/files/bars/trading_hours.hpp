// The trading hours of synthetic products, in New York time. SPY trades from 9:30 to 16:00, Monday to Friday. EUR-USD trades from
// Sunday 17:00 to Friday 17:00. All other products trade around the clock. Holidays are ignored.
#pragma once

#include <string_view>

#include "market/calendar/zone.hpp"
#include "messages/ids.hpp"

namespace tally::job {

class TradingHours {
 public:
  explicit TradingHours(std::string_view product);

  // Calls must be in chronological order.
  bool open_at(Time at);

 private:
  enum class Kind : std::uint8_t { always, exchange, currencies };

  Kind kind_;
  Zone zone_;
  Time day_end_;         // the end of the local day of the last call
  Time opens_, closes_;  // that day's session
};

}  // namespace tally::job
