// Price jumps in held products, which may be bad ticks or unbooked stock splits. They are tracked only on the live clock.
//
// A jump is confirmed once a later price agrees and a reconciliation has ruled out a split. Until then, a gain from it raises
// neither the peak equity nor the day's opening equity, so that a return to the true price does not count as a loss. A loss from
// it blocks entries at once.
#pragma once

#include "actors/risk_authority/risk_authority.hpp"

namespace tally {

// Call it before the price becomes the product's mark.
void check_new_mark(RiskState& state, ProductId product, Price price, Time at);
// Call it after the fill is booked. If a bad tick caused the entry, only the fill price can reveal the error.
void check_mark_against_fill(RiskState& state, ProductId product, Price price);
void drop_jump_if_flat(RiskState& state, ProductId product);
void convert_price_jump(RiskState& state, const PositionsConverted& split);
void rule_out_splits(RiskState& state, const ReconciliationCompleted& completed);

// Whether a position that is valued at `from` would gain by a jump to `to`.
bool gains_by_jump(const RiskState& state, const ProductRisk& product, Price from, Price to);
Money equity_without_unconfirmed_gains(const RiskState& state);
Money equity_before_jumps(const RiskState& state);
// The unconfirmed loss that makes entries wait instead of causing a drawdown halt. It is zero unless daily-loss halts end by
// themselves, since the same loss would otherwise need an operator anyway.
Money loss_in_doubt(const RiskState& state);
bool drawdown_confirmed(const RiskState& state);

// Raises the alert for each new jump, and sets the deadlines at which the node fetches a quote and records the newest price.
void report_price_jumps(const RiskState& state, const Moment& moment, Out<RiskAuthority::Events>& out);
// The product of such a deadline. It is empty for any other deadline.
ProductId product_of_price_check(std::string_view deadline);
std::string price_jump_text(ProductId product, const UnconfirmedJump& jump);

}  // namespace tally
