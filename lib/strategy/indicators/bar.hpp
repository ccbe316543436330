// What an indicator sees of a bar: finite doubles, in the units of the series. Indicators advise; no ledger reads them.
#pragma once

#include <cstddef>

namespace tally::indicators {

struct Bar {
  double open = 0, high = 0, low = 0, close = 0, volume = 0;
};

// Bars one after another as columns. A column that nobody reads may be null.
struct BarColumns {
  const double *open = nullptr, *high = nullptr, *low = nullptr, *close = nullptr, *volume = nullptr;

  Bar operator[](std::size_t i) const { return {open[i], high[i], low[i], close[i], volume[i]}; }
  BarColumns from(std::size_t i) const {
    const auto later = [i](const double* column) { return column ? column + i : column; };
    return {later(open), later(high), later(low), later(close), later(volume)};
  }
};

inline double typical_price(const Bar& bar) { return (bar.high + bar.low + bar.close) / 3.0; }

}  // namespace tally::indicators
