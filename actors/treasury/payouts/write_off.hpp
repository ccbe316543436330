// The write-off of a shortfall (an investor's negative equity). Each other investor bears the share that was held back from them,
// so the guarantor pays first.
#pragma once

#include "actors/treasury/draft.hpp"
#include "actors/treasury/valuation.hpp"

namespace tally {

std::uint32_t write_off_digest(InvestorId investor, bool undo);

// Emits all events of an approved request, or none.
std::optional<FactRefusal> book_approved_write_off(const BookingHeld& held, TreasuryDraft& draft);

void record_write_off(TreasuryState& state, const CashAttributed& cash);

}  // namespace tally
