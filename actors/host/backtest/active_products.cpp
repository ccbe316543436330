// Tracks which products' prices can affect the account in a backtest, so that the prices of the others need not be recorded.
#include "actors/host/backtest/active_products.hpp"

#include <algorithm>

#include "actors/programs.hpp"

namespace tally::backtest {

void ActiveProducts::take(const Event& event) {
  if (const auto* updated = get_if<SubscriptionUpdated>(&event.body)) {
    std::vector<SubscriptionId>& subscribed = subscriptions_[updated->product];
    if (std::ranges::find(subscribed, updated->subscription) == subscribed.end()) subscribed.push_back(updated->subscription);
  }
  const auto* defined = get_if<ProductDefined>(&event.body);
  if (!defined || (defined->currency.empty() && defined->base_currency.empty() && !defined->contract)) return;
  for (const ProductId product : {defined->product, defined->rate_product, defined->conversion_pair})
    raise(product, Activity::permanent);
  if (defined->contract) raise(defined->contract->underlying, Activity::permanent);
}

bool ActiveProducts::prepare(const Message& input, DeterministicHost& account) {
  if (const auto* signal = get_if<SendSignal>(&input)) {
    activate(signal->product);
    return true;
  }
  if (const auto* deadline = get_if<DeadlineReached>(&input)) {
    drop_idle(account);
    const auto& [kind, key] = deadline->target;
    if (kind == EntityKind::signal || kind == EntityKind::netting_book) activate(ProductId(key));
    return true;
  }
  if (const auto* booking = get_if<BookFact>(&input)) {
    drop_idle(account);
    activate(booking->fact->product);
    raise(booking->fact->into, Activity::permanent);
    return true;
  }
  return false;
}

void ActiveProducts::raise(ProductId product, Activity activity) {
  if (product.empty()) return;
  Activity& current = activity_[product.symbol()];
  if (current == Activity::idle) active_.insert(std::ranges::lower_bound(active_, product), product);
  current = std::max(current, activity);
}

void ActiveProducts::drop_idle(DeterministicHost& account) {
  for (const ProductId product : active_)
    if (Activity& current = activity_[product.symbol()]; current == Activity::active && !is_in_use(product, account))
      current = Activity::idle;
  std::erase_if(active_, [this](ProductId product) { return !contains(product); });
}

bool ActiveProducts::is_in_use(ProductId product, DeterministicHost& account) {
  return uses_product(account, product, subscriptions_[product]);
}

}  // namespace tally::backtest
