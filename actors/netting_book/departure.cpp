// The netting book's handling of "departed" subscriptions, which have rolled from its product to another contract.
#include "actors/netting_book/departure.hpp"

#include "actors/rules/wording.hpp"

namespace tally::netting {

// The request that cancels a subscription's open entry orders in the contract that it leaves.
OpeningsCancelRequested entries_left_behind(const SubscriptionUpdated& moved) {
  return {moved.key, moved.previous_product.value_or(ProductId{}), {ScopeKind::subscription, moved.subscription.symbol()}};
}

std::optional<SubscriptionId> first_departed(const NettingBook::State& state, const std::vector<SplitRow>& rows) {
  if (state.departed.empty()) return std::nullopt;
  for (const SplitRow& row : rows)
    if (row.quantity != Quantity{} && state.departed.contains(row.intent.subscription)) return row.intent.subscription;
  return std::nullopt;
}

std::string bust_after_departure_reason(SubscriptionId subscription, const FillShares& fill, Price booked_at) {
  return fill_placeholders(
      "Subscription {0} has rolled out of {1}, so it cannot take the position back. Run `tally reconcile`, add a subscription on "
      "{1} for each investor of this fill, and assign the position drift to those at the price {2}. See "
      "docs/reference/reconciliation.md#after-a-roll",
      {std::string(subscription.text()), std::string(fill.batch.product.text()), booked_at.text()});
}

}  // namespace tally::netting
