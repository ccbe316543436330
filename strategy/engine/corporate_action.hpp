// A split, a dividend or the end of a product, as a strategy learns of it.
#pragma once

#include <optional>

#include "messages/accounting.hpp"

namespace tally::strategy {

// An action is identified by its product, its time and whether it is a split.
struct CorporateAction {
  ProductId product;
  Time at;                      // the start of the ex-date
  std::int64_t new_shares = 1;  // they differ in a split. The end of a product is a split into no shares
  std::int64_t old_shares = 1;
  Money dividend{};  // per share

  bool is_split() const { return new_shares != old_shares; }
  bool ends_product() const { return new_shares == 0; }
  bool is_same(const CorporateAction& other) const {
    return product == other.product && at == other.at && is_split() == other.is_split();
  }
  bool operator==(const CorporateAction&) const = default;
};

// Nothing unless the fact is a valid split, a dividend per share, a merger or a delisting.
inline std::optional<CorporateAction> corporate_action_of(const AccountFact& fact) {
  if (fact.kind == FactKind::split && fact.new_shares > 0 && fact.old_shares > 0 && fact.new_shares != fact.old_shares)
    return CorporateAction{fact.product, fact.effective_at, fact.new_shares, fact.old_shares};
  if (fact.kind == FactKind::dividend && fact.per_unit)
    return CorporateAction{fact.product, fact.effective_at, 1, 1, *fact.per_unit};
  if (fact.kind == FactKind::share_exchange || fact.kind == FactKind::cash_offer || fact.kind == FactKind::delisting)
    return CorporateAction{fact.product, fact.effective_at, 0, 1};
  return std::nullopt;
}

}  // namespace tally::strategy
