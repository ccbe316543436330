// The correction of fees and high-water marks after late news or a reversal.
#pragma once

#include <span>

#include "actors/treasury/draft.hpp"
#include "actors/treasury/fee_replay.hpp"

namespace tally {

// `reversed` is null for late news, and must not refer into the draft's state.
void restate_fees(std::span<const accounting::DatedChange> late, std::span<const PositionsConverted> conversions,
                  const Booking* reversed, TreasuryDraft& draft);

// Emits the restated inputs, and the fees' differences as one assessment.
void book_restated_fees(RestatedFees restated, const Booking* reversed, TreasuryDraft& draft);

// The effect that a reversal would have, apart from the facts that depend on the booking.
RestatedFees fees_without(const TreasuryState& state, const Booking& booking);

}  // namespace tally
