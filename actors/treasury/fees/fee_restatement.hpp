// The correction of fees and high-water marks after a backdated booking or a reversal.
#pragma once

#include <span>

#include "actors/treasury/draft.hpp"
#include "actors/treasury/fees/fee_replay.hpp"

namespace tally {

// `reversed` is null unless a booking is being reversed, and must not point into the draft's state. `conversions` must outlive
// the result.
std::vector<Repricing> changed_prices(const TreasuryState& state, std::span<const PositionsConverted> conversions,
                                      const Booking* reversed);

// `flow` is the deposit or withdrawal among the changes, if it has a value date.
void restate_fees(FeeReplayInputs late_info, const std::optional<InvestorLedgerUpdated>& flow, TreasuryDraft& draft);

// Emits the restated inputs, and the fees' differences as one assessment.
void book_restated_fees(RestatedFees restated, const Booking* reversed, TreasuryDraft& draft);

// The effect on fees of reversing the booking, ignoring any facts that depend on it.
RestatedFees fees_without(const TreasuryState& state, const Booking& booking);

// The effect on fees of booking a backdated withdrawal.
RestatedFees fees_with_withdrawal(const TreasuryState& state, InvestorId investor, Time value_at, Money amount);

// Interest and borrow fees are posted after the days that they cover. A leaver's fees count them before the final payout.
bool is_cost_of_leaver(const TreasuryState& state, InvestorId investor, FactKind kind);

}  // namespace tally
