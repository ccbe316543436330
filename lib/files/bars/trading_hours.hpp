// When the products of generated bars trade, by the clocks of New York: SPY from 9:30 to 16:00 from Monday to Friday, EUR-USD
// from Sunday 17:00 to Friday 17:00, all others always. Holidays are trading days.
#pragma once

#include <string_view>

#include "market/calendar/zone.hpp"
#include "messages/ids.hpp"

namespace tally::job {

class TradingHours {
 public:
  explicit TradingHours(std::string_view product);

  // Asked in order of time.
  bool open_at(Time at);

 private:
  enum class Kind : std::uint8_t { always, exchange, currencies };

  Kind kind_;
  Zone zone_;
  Time day_end_;         // of the local day last asked about
  Time opens_, closes_;  // on it
};

}  // namespace tally::job
