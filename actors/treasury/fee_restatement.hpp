// The correction of fees and high-water marks after late news or a reversal.
#pragma once

#include <span>

#include "actors/treasury/draft.hpp"
#include "actors/treasury/fee_replay.hpp"

namespace tally {

// `reversed` is null for late news, and must not refer into the draft's state. The conversions must outlive the result.
std::vector<Repricing> changed_prices(const TreasuryState& state, std::span<const PositionsConverted> conversions,
                                      const Booking* reversed);

// `flow` is the deposit or withdrawal among the changes, if it has a value date.
void restate_fees(FeeNews news, const std::optional<InvestorLedgerUpdated>& flow, TreasuryDraft& draft);

// Emits the restated inputs, and the fees' differences as one assessment.
void book_restated_fees(RestatedFees restated, const Booking* reversed, TreasuryDraft& draft);

// The effect that a reversal would have, apart from the facts that depend on the booking.
RestatedFees fees_without(const TreasuryState& state, const Booking& booking);

// The same for a withdrawal with a value date.
RestatedFees fees_with_withdrawal(const TreasuryState& state, InvestorId investor, Time value_at, Money amount);

}  // namespace tally
