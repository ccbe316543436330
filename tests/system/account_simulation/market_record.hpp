// The model market's own record of its prices and hours, by which the account simulation judges every trade between investors.
#pragma once

#include <map>

#include "tests/system/account_simulation/history_log.hpp"

namespace tally::account_simulation {

class MarketRecord {
 public:
  void offer(ProductId product, Price price, Time from) { markets_[product].offers.push_back({from, price}); }
  // No price from before the open is offered after it.
  void close(ProductId product, const MarketClosure& closure) { markets_[product].closure = closure; }
  bool is_open(ProductId product, Time at) const;

  // Throws Violation if the event is a cross, or a transfer of fractions, that the market would not have traded at `at`.
  void check(const Message& event, Time at, HistoryLog& log) const;

 private:
  struct Offer {
    Time from;  // until the next one
    Price price;
  };
  struct Market {
    std::vector<Offer> offers;
    MarketClosure closure;  // the last one
  };

  bool has_offered(ProductId product, Price price, Time since) const;

  std::map<ProductId, Market> markets_;
};

}  // namespace tally::account_simulation
