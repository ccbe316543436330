// The optional terms of a cash offer and a share exchange, available from rules version 7.
//
// If `quantity` is set, the corporate action takes only that much from the long positions, and the product stays listed. Examples
// are a tender offer, a buyback and a rights issue. A share exchange pays `per_unit` for each old share. A negative `per_unit` is
// the price that the holder pays in a rights issue.
#pragma once

#include "messages/accounting.hpp"

namespace tally::accounting {

inline bool is_partial_offer(const AccountFact& fact) {
  return fact.quantity && (fact.kind == FactKind::cash_offer || fact.kind == FactKind::share_exchange);
}

// The step in which a quantity is allotted. Rights are exercised in whole units.
inline Quantity offer_step(const AccountFact& fact, Quantity lot) {
  return fact.kind == FactKind::share_exchange ? Quantity::whole(1) : lot;
}

// Throws DecimalError if the amount does not fit a price.
inline Price cash_per_share(const AccountFact& fact) {
  const Int128 units = fact.per_unit.value_or(Money{}).units() / Quantity::whole(1).units();
  if (units != static_cast<std::int64_t>(units)) decimal_text::overflow("an amount per share");
  return Price::from_units(static_cast<std::int64_t>(units));
}

}  // namespace tally::accounting
