// Converts an account's corporate action or payment (AccountFact) into the form that strategies use to adjust their prices. A
// ratio of 0 new shares marks the end of the product.
#include "strategy/engine/corporate_action.hpp"

namespace tally::strategy {
namespace {

// Actions are ordered and identified by time. A delay below one millisecond, derived from the delivered product, puts a spin-off
// after a split of the same ex-date, and keeps it apart from that date's dividend and other spin-offs.
std::optional<CorporateAction> spin_off_action(const AccountFact& fact, Price price) try {
  std::int64_t delay_ns = 0;
  for (const char letter : fact.into.text()) delay_ns = (delay_ns * 131 + letter) % 999'983;
  const Money value = notional(price_after_split(price, fact.old_shares, fact.new_shares), Quantity::whole(1));
  return CorporateAction{fact.product, fact.effective_at + (delay_ns + 1), 1, 1, value, true};
} catch (const DecimalError&) {
  return std::nullopt;  // no price can drop by that much
}

}  // namespace

std::optional<CorporateAction> corporate_action_of(const AccountFact& fact) {
  const bool has_ratio = fact.new_shares > 0 && fact.old_shares > 0;
  if (fact.kind == FactKind::split && has_ratio && fact.new_shares != fact.old_shares)
    return CorporateAction{fact.product, fact.effective_at, fact.new_shares, fact.old_shares};
  if (fact.kind == FactKind::dividend && fact.per_unit)
    return CorporateAction{fact.product, fact.effective_at, 1, 1, *fact.per_unit};
  if (fact.kind == FactKind::spin_off && has_ratio && fact.price && *fact.price > Price{})
    return spin_off_action(fact, *fact.price);
  const bool is_offer = fact.kind == FactKind::share_exchange || fact.kind == FactKind::cash_offer;
  if ((is_offer && !fact.quantity) || fact.kind == FactKind::delisting)
    return CorporateAction{fact.product, fact.effective_at, 0, 1};
  return std::nullopt;
}

}  // namespace tally::strategy
