// A prefetch hint for loops over every bar of a chunk. Another thread wrote the chunk, so it is not in this core's cache.
#pragma once

#include "messages/market.hpp"
#include "strategy/engine/prefetch.hpp"

namespace tally::backtest {

[[gnu::always_inline]] inline void prefetch_after(const BarObserved* bar) {
  constexpr std::size_t bars_ahead = 48;
  strategy::prefetch_ahead(bar, bars_ahead);
}

}  // namespace tally::backtest
