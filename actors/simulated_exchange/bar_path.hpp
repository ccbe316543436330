// The assumed price path within a bar: from the open to the nearer extreme, then to the other extreme, then to the close. Each
// segment is linear and takes a third of the bar.
#pragma once

#include <array>
#include <optional>

#include "messages/message.hpp"

namespace tally::matching {

struct Point {
  Time at;
  Price price;
};
using Path = std::array<Point, 4>;

inline Path path_of(const BarObserved& bar) {
  const std::int64_t third = (bar.closed_at - bar.opened_at) / 3;
  const bool low_first = bar.open - bar.low <= bar.high - bar.open;
  return {{{bar.opened_at, bar.open},
           {bar.opened_at + third, low_first ? bar.low : bar.high},
           {bar.opened_at + 2 * third, low_first ? bar.high : bar.low},
           {bar.closed_at, bar.close}}};
}

// The price on the path at that time, not rounded to ticks.
Price price_on(const Path& path, Time at);

// The time and price at which a stop order triggers in a bar. The price is beyond the stop price after a gap, or if the market
// had already passed it when the order arrived.
using Reached = Point;
std::optional<Reached> reached(const OrderCommanded& stop, Time arrives_at, const BarObserved& bar);

}  // namespace tally::matching
