// The rules for the time between two closes, which a backtest (engine.hpp) and a node on a simulated venue share.
//
// A simulated venue normally learns of a bar at its close. While a same-open group has entries under way, the bar is opened
// first. The venue then fills market orders as they arrive, and the account receives the opening prices and nothing later.
#pragma once

#include <algorithm>
#include <optional>
#include <span>

#include "actors/host/shard/shard_core.hpp"

namespace tally::backtest {

// Such a timeout waits for the bar in which it falls. Otherwise it would end the order before it could trade at all.
inline bool is_entry_timeout(const Deadline& deadline) {
  return deadline.target.kind == EntityKind::netting_book && deadline.name.starts_with("patience:");
}

// The time to open these bars, which close together. It is after their start, so that a split of that time comes first.
inline std::optional<Time> opening_time(std::span<const BarObserved> bars, Time now) {
  for (const BarObserved& bar : bars) now = std::max(now, bar.opened_at + 1);
  return !bars.empty() && now < bars.front().closed_at ? std::optional(now) : std::nullopt;
}

// The bar as the account knows it at its opening.
inline BarObserved opening_price(const BarObserved& bar, Time now) {
  return {bar.product, bar.open, bar.open, bar.open, bar.open, {}, bar.opened_at, now};
}

enum class BarEdge : std::uint8_t { opened, closed };

// The venue's input for these bars. Each is preceded by its bids and asks, if `quotes` has them.
inline std::vector<Message> venue_input(std::span<const BarObserved> bars, std::span<const BarQuoted> quotes, BarEdge edge) {
  std::vector<Message> input;
  for (const BarObserved& bar : bars) {
    const auto quoted = std::ranges::find(quotes, bar.product, &BarQuoted::product);
    if (quoted != quotes.end() && quoted->closed_at == bar.closed_at) input.emplace_back(*quoted);
    const QuoteBar prices{bar.open, bar.high, bar.low, bar.close};
    if (edge == BarEdge::closed)
      input.emplace_back(bar);
    else
      input.emplace_back(BarOpened{bar.product, prices, bar.volume, bar.opened_at, bar.closed_at});
  }
  return input;
}

}  // namespace tally::backtest
