// Classification of the broker's reports and of drifts, shared by the reconciliation and the treasury.
#pragma once

#include "messages/codes.hpp"
#include "messages/orders.hpp"

namespace tally {

inline const RuleId unknown_order(Code::UNKNOWN_ORDER);

// The cause of a cash drift that stands for an unknown P&L, and may therefore be zero. It opens just before the product's
// position drift ends.
inline constexpr const char* unknown_result_cause =
    "a trade without a price offset a trade of the broker, so their P&L is unknown";

// Whether something may have been traded, but the report lacks the product or the quantity. Only a query can then show it.
inline bool told_in_part(const ReportMismatched& report) {
  static const RuleId contradicts_order(Code::CONTRADICTS_ORDER);
  if (report.quantity != Quantity{}) return report.product.empty();
  return report.rule == unknown_order || report.rule == contradicts_order;
}

// Whether an operator has assigned the difference in the account's own cash balance.
inline bool assigns_account_cash(const DriftResolved& drift) {
  return drift.kind == DriftKind::cash && drift.resolution == DriftResolution::assigned && drift.product.empty() &&
         drift.currency.empty();
}

// The holders who share a drift with this cause or reason; none if the text names no known kind of event.
std::optional<ProRataBasis> basis_named_by(std::string_view text);

}  // namespace tally
