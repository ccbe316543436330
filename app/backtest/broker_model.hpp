// The limits of a rehearsal's mock broker. Its backtest applies them too, so that the two can be compared exactly.
#pragma once

#include <map>
#include <set>

#include "messages/ids.hpp"

namespace tally::backtest {

struct BrokerModel {
  bool has_quotes = true;
  // The nights, weekends and holidays in which it refuses orders: the next open, by product and close.
  std::map<std::pair<ProductId, Time>, Time> closures{};
  std::set<ProductId> with_sessions{};  // the products whose market closes
};

}  // namespace tally::backtest
