// The risk authority's handling of pending entries, which wait for a retry after a temporary obstacle. It cancels them, reports
// when their obstacle may have cleared, and excludes their attempts from the REJECT_RATE alert.
#pragma once

#include "actors/risk_authority/risk_authority.hpp"

namespace tally {

void cancel_pending_entries(const RiskState& state, const IdempotencyKey& key, const RuleId& rule, const TradingScope& scope,
                            Out<RiskAuthority::Events>& out);

// To be called when the limits change, since they include the maximum age of a price.
void unblock_entries_without_price(const RiskState& state, Out<RiskAuthority::Events>& out);

void unblock_paused_entries(const RiskState& state, Out<RiskAuthority::Events>& out);

// Whether this denial or rejection is a temporary obstacle in a product whose entries are being retried.
// A pause and a dry run count in every product, because they are expected to refuse orders.
bool is_retried(const RiskState& state, ProductId product, const RuleId& rule, std::string_view reason = {},
                OrderCause cause = {});

}  // namespace tally
