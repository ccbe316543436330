// Requests and responses of the chart endpoints.
#pragma once

#include "node/views/statements/equity_history.hpp"

namespace tally {

struct EquityChart {
  std::vector<EquityChartPoint> points;  // oldest first
  std::vector<ProductId> benchmarks;     // the products that the caller may choose
  bool stale = false;                    // the node is unreachable, so this is the last known state
};
BOOST_DESCRIBE_STRUCT(EquityChart, (), (points, benchmarks, stale))

struct ChartCandle {
  Time opened_at;
  Time closed_at;
  Price open;
  Price high;
  Price low;
  Price close;
  Quantity volume;
  std::map<std::string, std::string> indicators{};  // by name, as of the close; absent during warm-up
};
BOOST_DESCRIBE_STRUCT(ChartCandle, (), (opened_at, closed_at, open, high, low, close, volume, indicators))

struct CandleChart {
  std::vector<ChartCandle> candles;     // oldest first; the last one may be unfinished
  std::vector<std::string> indicators;  // in the order of the strategy file
  bool earlier = false;                 // there are candles before these
  bool stale = false;                   // the venue is unreachable, so this is the last known state
};
BOOST_DESCRIBE_STRUCT(CandleChart, (), (candles, indicators, earlier, stale))

struct CandleQuery {
  ProductId product;
  std::string timeframe{};  // if empty, the strategy's base timeframe is used, or else the bars as recorded
  std::string strategy{};   // empty: no indicators
  std::optional<Time> to{};
  std::size_t count = 0;
};

}  // namespace tally
