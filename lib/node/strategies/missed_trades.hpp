// What openings that a model withheld would have brought: how far the price went from the bar that decided to the one at which
// the rules were through with it, as a share of the price, before costs. For people; no amount is made of it.
#pragma once

#include <boost/json/value.hpp>
#include <map>
#include <vector>

#include "strategy/engine/damping.hpp"
#include "messages/market.hpp"

namespace tally {

class MissedTrades {
 public:
  struct Sum {
    std::uint64_t openings = 0;  // over and open
    std::uint64_t open = 0;
    double moved = 0;  // above 0: they would have earned it; open ones at the last price
  };
  struct By {
    Symbol model;       // strategy::short_name() of it
    bool live = false;  // withheld; else they would have been
    auto operator<=>(const By&) const = default;
  };

  // Each bar, before what was missed in its moment is taken.
  void see(const BarObserved& bar);
  void take(const std::vector<strategy::Missed>& missed);

  Sum of(const By& by) const;

  boost::json::value checkpoint() const;
  static MissedTrades resumed(const boost::json::value& state);  // of null: none; throws where it is no state

 private:
  struct Seen {
    Time closed_at;
    double close = 0;
  };
  struct Open {
    By by;
    ProductId product;
    int direction = 0;
    double price = 0;
  };
  double price_at(ProductId product, std::int64_t closed_at) const;

  std::map<ProductId, std::pair<Seen, Seen>> seen_;  // the last bar, and the one before
  std::map<std::string, Open> open_;                 // by role
  std::map<By, Sum> sums_;                           // of those that are over
};

}  // namespace tally
