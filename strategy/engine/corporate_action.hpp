// A split or a dividend, as a strategy learns of it.
#pragma once

#include <optional>

#include "messages/accounting.hpp"

namespace tally::strategy {

// An action is identified by its product, its time and whether it is a split.
struct CorporateAction {
  ProductId product;
  Time at;                      // the start of the ex-date
  std::int64_t new_shares = 1;  // both are positive, and they differ in a split
  std::int64_t old_shares = 1;
  Money dividend{};  // per share

  bool is_split() const { return new_shares != old_shares; }
  bool is_same(const CorporateAction& other) const {
    return product == other.product && at == other.at && is_split() == other.is_split();
  }
  bool operator==(const CorporateAction&) const = default;
};

// Nothing if the fact is neither a valid split nor a dividend per share.
inline std::optional<CorporateAction> corporate_action_of(const AccountFact& fact) {
  if (fact.kind == FactKind::split && fact.new_shares > 0 && fact.old_shares > 0 && fact.new_shares != fact.old_shares)
    return CorporateAction{fact.product, fact.effective_at, fact.new_shares, fact.old_shares};
  if (fact.kind == FactKind::dividend && fact.per_unit)
    return CorporateAction{fact.product, fact.effective_at, 1, 1, *fact.per_unit};
  return std::nullopt;
}

}  // namespace tally::strategy
