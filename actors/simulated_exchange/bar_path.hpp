// The way that a bar's price is taken to have gone, and when it came to a price.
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

// When the price of a stop order was reached in a bar, and at which price the market was then: beyond it where it opened there.
using Reached = Point;
std::optional<Reached> reached(const OrderCommanded& stop, Time arrives_at, const BarObserved& bar);

}  // namespace tally::matching
