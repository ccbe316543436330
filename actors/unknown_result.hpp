// The mark of a cash drift that stands for the unknown P&L of trades outside the books.
//
// Its origin has a `cash` of zero, which no other cash drift in the account's currency has. A drift that replaces it keeps the
// mark, and only an operator ends it. The treasury keeps the traded quantity in UnassignedDrift::quantity.
#pragma once

#include "actors/rule_changes.hpp"
#include "messages/orders.hpp"

namespace tally {

// `origin` and `currency` are those of a cash drift.
inline bool has_unknown_result(const DriftOrigin& origin, std::string_view currency, std::uint16_t rules) {
  return tracks_unknown_results(rules) && currency.empty() && origin.cash == Money{};
}

}  // namespace tally
