// Classification of broker reports and of drifts (reconciliation breaks), shared by the reconciliation and the treasury.
#pragma once

#include "messages/codes.hpp"
#include "messages/orders.hpp"

namespace tally {

inline const RuleId unknown_order(Code::UNKNOWN_ORDER);

// The cause of a cash drift that is a placeholder for an unknown P&L, and may therefore be zero. Such a drift is opened just
// before the product's position drift is resolved.
inline constexpr const char* unknown_pnl_cause = "a trade without a price offset a trade of the broker, so their P&L is unknown";

// Marks a fill or a fee of `tally broker selftest`, as a VenueFactReported's `cause` or an account charge's `symbol`.
inline constexpr const char* selftest_cause = "broker self-test";

// Whether the report is incomplete: it may describe a trade, but lacks the product or the quantity. Only a query to the broker
// can then reveal the trade.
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

// Infers from a drift's cause or reason which holders share it. Returns nullopt if the text names no known kind of event.
std::optional<ProRataBasis> infer_pro_rata_basis(std::string_view text);

}  // namespace tally
