// Identifies a cash drift (reconciliation break) that represents the unknown P&L of trades that are not in the books.
//
// Such a drift is tagged by an `origin.cash` of zero, which no other cash drift in the account's currency has. A drift that
// replaces it keeps the tag, and only an operator can resolve it. The treasury keeps the traded quantity in
// UnassignedDrift::quantity.
#pragma once

#include "messages/orders.hpp"

namespace tally {

// `origin` and `currency` are those of a cash drift.
inline bool is_unknown_pnl_drift(const DriftOrigin& origin, std::string_view currency) {
  return currency.empty() && origin.cash == Money{};
}

}  // namespace tally
