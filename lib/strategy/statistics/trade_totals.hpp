// Wins and losses of closed trades, for backtests and live accounts alike. In the ratios, 0 / 0 is NaN and any other division by
// zero is infinite.
#pragma once

#include <boost/describe/class.hpp>
#include <cstdint>

namespace tally::statistics {

struct TradeTotals {
  std::uint64_t trades = 0;
  std::uint64_t winning = 0;
  std::uint64_t losing = 0;
  double gains = 0;   // gross profit
  double losses = 0;  // gross loss, as a positive number

  void count(double net) {
    ++trades;
    winning += net > 0;
    losing += net < 0;
    if (net > 0) gains += net;
    if (net < 0) losses -= net;
  }
  double win_rate() const { return static_cast<double>(winning) / static_cast<double>(winning + losing); }
  double profit_factor() const { return gains / losses; }
};
BOOST_DESCRIBE_STRUCT(TradeTotals, (), (trades, winning, losing, gains, losses))

}  // namespace tally::statistics
