// The rules for the time between two bar closes, shared by a backtest (engine.hpp) and a node on a simulated venue.
//
// A simulated venue normally receives a bar at its close. A same-open group (a rotation whose entries fill at the same open as
// its exits) needs it earlier, and so does a cross. While such a group has pending entries, or opposite intents wait for a mid,
// the bar is opened first. The venue then fills market orders as they arrive, and the account sees only the opening prices.
#pragma once

#include <algorithm>
#include <optional>
#include <span>

#include "actors/host/shard/shard_core.hpp"

namespace tally::backtest {

// Whether the deadline is the timeout of an entry order. It is deferred until the bar that contains it has been processed,
// because it would otherwise end the order before it could trade.
inline bool is_entry_timeout(const Deadline& deadline) {
  return deadline.target.kind == EntityKind::netting_book && deadline.name.starts_with("patience:");
}

inline bool fills_at_open(FillModel fills) { return fills != FillModel::same_close && fills != FillModel::next_close; }

// Whether the deadline captures the mid for a cross. If orders fill at the open, it is deferred until its product's next bar is
// open, so that the cross has the price at which each side would trade alone.
inline bool is_mid_check(const Deadline& deadline) {
  return deadline.target.kind == EntityKind::netting_book && deadline.name.starts_with("mid:");
}

// The time at which to open bars that close together. It is just after their start, so that a stock split at the start comes
// first.
inline std::optional<Time> opening_time(std::span<const BarObserved> bars, Time now) {
  for (const BarObserved& bar : bars) now = std::max(now, bar.opened_at + 1);
  return !bars.empty() && now < bars.front().closed_at ? std::optional(now) : std::nullopt;
}

// The bar as the account sees it at the open, with every price equal to the opening price.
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
