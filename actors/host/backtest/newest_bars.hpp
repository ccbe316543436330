// The newest bar of each series in a backtest, for components that do not receive every bar.
#pragma once

#include <vector>

#include "messages/market.hpp"

namespace tally::backtest {

struct NewestBars {
  std::vector<BarObserved> bars;    // by series. `closed_at` is zero until the first bar
  std::uint64_t changes = 0;        // a version number that changes whenever a bar does
  std::vector<BarQuoted> quotes{};  // by series; empty until a series has had bids and asks

  explicit NewestBars(std::size_t series) : bars(series) {}

  const BarObserved* of(std::size_t series) const {
    return series < bars.size() && bars[series].closed_at != Time{} ? &bars[series] : nullptr;
  }
  // The bids and asks of the newest bar; null if it has none.
  const BarQuoted* quotes_of(std::size_t series) const {
    const bool quoted = series < quotes.size() && !quotes[series].product.empty();
    return quoted && quotes[series].closed_at == bars[series].closed_at ? &quotes[series] : nullptr;
  }
};

}  // namespace tally::backtest
