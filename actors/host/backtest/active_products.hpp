// The products whose prices can affect an account in a backtest. All others are idle.
//
// A product becomes active with a signal or a fact (a corporate action or payment). It stays active until it has no position,
// order, pending entry or request for a rotation slot. A backtest has no other way into a position, and both inputs carry the
// product's newest price. No decision therefore reads an idle product's price, and deadlines and facts need not record it. A live
// account has other ways, such as a late fill or a reconciliation break.
//
// Products that are needed for valuation or delivery are always active: products in foreign currencies with their exchange rates
// and currency pairs, contracts with their underlyings, and products that a corporate action delivers.
#pragma once

#include <unordered_map>
#include <vector>

#include "actors/host/deterministic/deterministic_host.hpp"

namespace tally::backtest {

class ActiveProducts {
 public:
  // Call this for every event of the account.
  void take(const Event& event);
  // Call this before capturing the prices for `input`. Returns whether the input needs only the prices of the active products.
  bool prepare(const Message& input, DeterministicHost& account);
  // The product stays active until prepare() finds it idle.
  void activate(ProductId product) { raise(product, Activity::active); }

  bool contains(ProductId product) const { return activity_.value_or_default(product.symbol()) != Activity::idle; }
  const std::vector<ProductId>& all() const { return active_; }  // ascending

 private:
  enum class Activity : std::uint8_t { idle, active, permanent };

  void raise(ProductId product, Activity activity);
  void drop_idle(DeterministicHost& account);
  bool is_in_use(ProductId product, DeterministicHost& account);

  BySymbol<Activity> activity_;
  std::vector<ProductId> active_;
  std::unordered_map<ProductId, std::vector<SubscriptionId>> subscriptions_;
};

}  // namespace tally::backtest
