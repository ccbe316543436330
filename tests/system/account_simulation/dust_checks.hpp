// Decides from the broker's own minimums, lots and prices whether a quantity is too small to trade (dust), and checks the
// account's verdicts against that.
#pragma once

#include <functional>

#include "tests/system/account_simulation/history_log.hpp"
#include "tests/system/account_simulation/recorded_prices.hpp"

namespace tally::account_simulation {

class DustChecks {
 public:
  using IsShort = std::function<bool(ProductId)>;  // whether any subscription is short, by the oracle

  DustChecks(const Universe& names, const RecordedPrices& prices, IsShort is_short, HistoryLog& log)
      : universe_(names), prices_(prices), is_short_(std::move(is_short)), log_(log) {}

  // Call with every journal event.
  void on_event(const Message& event);
  // Call between inputs, if every entity has processed every input.
  void forget_earlier_minimums();
  // Whether an exit may leave this position. It is too small now, or was when its exit was tried.
  bool is_dust(SubscriptionId subscription, ProductId product, Quantity position) const;

 private:
  Quantity smallest_order(ProductId product) const;
  void on_release(const IntentReleased& released);

  const Universe& universe_;
  const RecordedPrices& prices_;
  IsShort is_short_;
  HistoryLog& log_;
  std::map<ProductId, InstrumentReported> instruments_;
  // The largest result of smallest_order() since forget_earlier_minimums(), because a stopped entity decides late.
  std::map<ProductId, Quantity> recent_minimums_;
  std::map<std::pair<SubscriptionId, ProductId>, Quantity> unsellable_;
};

}  // namespace tally::account_simulation
