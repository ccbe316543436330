// The hypothetical returns of entries that a model suppressed. Each return is the relative price move from the entry bar to the
// bar at which the rules would have exited, before costs. It is for display only and never used in accounting.
#pragma once

#include <boost/json/value.hpp>
#include <map>
#include <vector>

#include "strategy/engine/damping.hpp"
#include "messages/market.hpp"

namespace tally {

class MissedTrades {
 public:
  struct Totals {
    std::uint64_t openings = 0;  // number of suppressed entries, both finished and still open
    std::uint64_t open = 0;
    double moved = 0;  // sum of returns. Positive means missed profit. Open trades use the last price
  };
  struct ModelKey {
    Symbol model;       // the model's strategy::short_name()
    bool live = false;  // false in shadow mode, in which entries are counted but not suppressed
    auto operator<=>(const ModelKey&) const = default;
  };

  // Call for every bar, before apply() for the same time step.
  void record_close(const BarObserved& bar);
  void apply(const std::vector<strategy::Missed>& missed);  // opens and closes the hypothetical trades
  Totals totals(const ModelKey& key) const;                 // the totals for one model and mode

  boost::json::value checkpoint() const;
  static MissedTrades resumed(const boost::json::value& state);  // empty if `state` is null. Throws if it is invalid

 private:
  struct BarClose {
    Time closed_at;
    double close = 0;
  };
  struct OpenTrade {
    ModelKey key;
    ProductId product;
    int direction = 0;
    double price = 0;
  };
  double price_at(ProductId product, std::int64_t closed_at) const;

  std::map<ProductId, std::pair<BarClose, BarClose>> closes_;  // the last bar, and the one before
  std::map<std::string, OpenTrade> open_;                      // by role
  std::map<ModelKey, Totals> finished_totals_;                 // finished trades only
};

}  // namespace tally
