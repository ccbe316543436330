// Refuses profile changes that would invalidate existing positions or amounts. `point` holds the recorded configuration.
#include "node/account/profile_guard.hpp"

#include <functional>
#include <optional>
#include <tuple>

#include "actors/netting_book/netting_book.hpp"
#include "actors/reconciliation/reconciliation.hpp"
#include "actors/subscription/subscription.hpp"
#include "node/config/profile.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace {

Quantity odd_lot_remainder(Quantity held, Quantity lot) {
  return lot > Quantity{} ? Quantity::from_units(abs(held).units() % lot.units()) : Quantity{};
}

// A change to a product's definition, with a test for the positions that block it and advice for the error message.
struct Change {
  std::string description;
  std::function<bool(Quantity)> is_blocked_by;
  std::string remedy;
};

// Returns nullopt if the product is unchanged, or if the change is safe for any position.
std::optional<Change> change_of(const ProductDefined& before, const ProductDefined* after) {
  const std::string name(before.product.text());
  const auto is_held = [](Quantity position) { return position != Quantity{}; };
  if (!after)
    return Change{"omits " + name, is_held,
                  "Nothing could close that position. Restore the product, close the position, then remove the product"};
  if (multiplier_of(*after) != multiplier_of(before))
    return Change{
        "sets a multiplier of " + multiplier_of(*after).text() + " for " + name + " (previously " + multiplier_of(before).text() +
            ")",
        is_held,
        "That position was priced with the old multiplier. Start with the old value, close the position, then change it"};
  if (after->currency != before.currency || after->base_currency != before.base_currency)
    return Change{"changes the currency of " + name, [](Quantity) { return true; },
                  "A subscription keeps its currency for life. Restore the old value, and add a product with another name"};
  const auto option_terms = [](const std::optional<ContractTerms>& terms) {
    return std::tuple(terms->kind, terms->strike, terms->underlying);
  };
  if (before.contract && (!after->contract || option_terms(after->contract) != option_terms(before.contract)))
    return Change{"changes the contract terms of " + name, is_held,
                  "That position is in the old contract. Restore the old terms, and add a product with another name"};
  if (odd_lot_remainder(before.lot, after->lot) == Quantity{}) return std::nullopt;  // the new lot size divides the old one
  return Change{
      "sets a lot size of " + after->lot.text() + " for " + name + " (previously " + before.lot.text() + ")",
      [old_lot = before.lot, new_lot = after->lot](Quantity position) {
        return odd_lot_remainder(position, new_lot) > odd_lot_remainder(position, old_lot);
      },
      "That quantity is not a multiple of the new lot size. Start with the old value, close the position, then change it"};
}

// Describes the position or open order that blocks the change, or returns an empty string.
std::string product_change_blocker(ShardReading& account, ProductId product, const Change& change) {
  std::string found;
  account.for_each<Subscription>([&](Symbol key, const Subscription::State& state) {
    if (found.empty() && state.product == product && change.is_blocked_by(state.position))
      found = std::string(key.text()) + " holds " + state.position.text();
  });
  if (found.empty() && !account.state<NettingBook>(product.symbol()).open.empty()) found = "the product has an open order";
  return found;
}

}  // namespace

void refuse_change_of_what_is_held(const Journal& journal, Symbol account, const StartingPoint& point,
                                   const std::vector<Message>& wanted) {
  std::optional<ShardReading> reading;  // built lazily, because it loads the whole account
  const auto read = [&]() -> ShardReading& { return reading ? *reading : reading.emplace(journal, account); };

  std::map<ProductId, const ProductDefined*> after;
  for (const Message& message : wanted) {
    if (const auto* product = get_if<ProductDefined>(&message)) after[product->product] = product;
    const auto* configured = get_if<AccountConfigured>(&message);
    if (!configured || !point.account || configured->currency == point.account->currency) continue;
    if (!read().state<Reconciliation>(account).investors.empty())
      throw ProfileError(
          "the profile changes the account currency to " + configured->currency + " from " + point.account->currency +
          ", but all recorded amounts are in the old currency. For another currency, create a new account in another "
          "--data directory");
  }
  for (const auto& [product, before] : point.products) {
    const auto defined = after.find(product);
    const auto change = change_of(before, defined == after.end() ? nullptr : defined->second);
    if (!change) continue;
    if (const std::string description = product_change_blocker(read(), product, *change); !description.empty())
      throw ProfileError("the profile " + change->description + ", but " + description + ". " + change->remedy);
  }
}

}  // namespace tally
