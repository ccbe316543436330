// The positions behind a delayed fee, which are kept in case the closing marks of the period's end arrive late.
// fee_assessment.cpp delays the fee, and later charges it by replaying that day's assessment.
#pragma once

#include "actors/accounting/dated_changes.hpp"
#include "actors/rule_changes.hpp"
#include "actors/treasury/draft.hpp"
#include "actors/treasury/valuation.hpp"

namespace tally {

inline constexpr std::size_t delayed_periods_max = 24;  // of one investor. A further period absorbs the oldest

// As valuation_doubt, but only about what one investor holds. Defined in valuation.cpp.
std::optional<FactRefusal> valuation_doubt(const TreasuryState& state, InvestorIndex investor, Time now);

std::vector<DelayedPosition> positions_to_delay(const TreasuryState& books, InvestorId investor);

void restate_delayed_positions(std::span<const accounting::DatedChange> late, TreasuryDraft& draft);

// Takes the closing marks of a period's end that arrive after its day was accrued.
void revalue_delayed_fees(const ClosingMarksRecorded& close, TreasuryDraft& draft);

}  // namespace tally
