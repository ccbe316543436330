// A bar between its opening and its close, as a market order meets it.
#pragma once

#include <algorithm>

#include "messages/message.hpp"

namespace tally::matching {

inline BarObserved bar_opened_by(const BarOpened& bar) {
  const auto& [open, high, low, close] = bar.prices;
  return {bar.product, open, high, low, close, bar.volume, bar.opened_at, bar.closed_at};
}

// The opening price holds for a short time. Bars may have no night between them, in which a group's window, the netting windows
// and the latency could pass.
inline BarObserved with_open_held(BarObserved bar, Time arrives_at) {
  const std::int64_t open_holds_ns = std::min((bar.closed_at - bar.opened_at) / 12, 60 * ns_per_s);
  if (arrives_at - bar.opened_at <= open_holds_ns) bar.opened_at = std::max(bar.opened_at, arrives_at);
  return bar;
}

}  // namespace tally::matching
