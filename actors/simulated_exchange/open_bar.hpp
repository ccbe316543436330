// Helpers for filling market orders in a bar that has opened but not yet closed.
#pragma once

#include <algorithm>

#include "messages/message.hpp"

namespace tally::matching {

inline BarObserved bar_opened_by(const BarOpened& bar) {
  const auto& [open, high, low, close] = bar.prices;
  return {bar.product, open, high, low, close, bar.volume, bar.opened_at, bar.closed_at};
}

// Lets an order that arrives shortly after the open still fill at the opening price. Consecutive bars may have no overnight gap
// to absorb the order's delay from a group's request window, the netting windows and latency.
inline BarObserved with_open_held(BarObserved bar, Time arrives_at) {
  const std::int64_t open_holds_ns = std::min((bar.closed_at - bar.opened_at) / 12, 60 * ns_per_s);
  if (arrives_at - bar.opened_at <= open_holds_ns) bar.opened_at = std::max(bar.opened_at, arrives_at);
  return bar;
}

}  // namespace tally::matching
