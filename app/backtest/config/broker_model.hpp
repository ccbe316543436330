// The restrictions of the mock broker in a rehearsal (a live run on historical bars). The reference backtest applies them too, so
// that the two runs can be compared exactly.
#pragma once

#include <map>
#include <set>

#include "messages/ids.hpp"

namespace tally::backtest {

struct BrokerModel {
  bool has_quotes = true;
  // The market closures (nights, weekends, holidays) in which orders are rejected. Maps (product, close time) to the next open.
  std::map<std::pair<ProductId, Time>, Time> closures{};
  std::set<ProductId> with_sessions{};  // the products whose market closes
};

}  // namespace tally::backtest
