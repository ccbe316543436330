// A hint for loops that read every bar of a chunk. Another thread wrote the chunk, so it is not in this core's cache.
#pragma once

#include "messages/market.hpp"

namespace tally::backtest {

[[gnu::always_inline]] inline void prefetch_after(const BarObserved* bar) {
  constexpr std::size_t bars_ahead = 48;
  __builtin_prefetch(&bar[bars_ahead].close);
  __builtin_prefetch(&bar[bars_ahead].closed_at);
}

}  // namespace tally::backtest
