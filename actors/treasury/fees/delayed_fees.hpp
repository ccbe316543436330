// Delayed fees: a fee is not charged while the investor's valuation is in doubt. The positions at the end of the fee period are
// kept, in case that day's closing marks arrive late. fee_assessment.cpp delays the fee, and later charges it by replaying that
// day's assessment.
#pragma once

#include "actors/rules/accounting/dated_changes.hpp"
#include "actors/treasury/draft.hpp"
#include "actors/treasury/valuation.hpp"

namespace tally {

inline constexpr std::size_t delayed_periods_max = 24;  // per investor; beyond this, the oldest period merges into the next

std::vector<DelayedPosition> positions_to_delay(const TreasuryState& books, InvestorId investor);

void restate_delayed_positions(std::span<const accounting::DatedChange> late, TreasuryDraft& draft);

// Applies closing marks that arrive after the last day of a delayed period was accrued.
void revalue_delayed_fees(const ClosingMarksRecorded& close, TreasuryDraft& draft);

}  // namespace tally
