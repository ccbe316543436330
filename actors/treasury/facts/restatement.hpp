// Restatement: a ledger change that is booked late must give the same result as if it had been booked on time.
//
// Late changes include a late or busted fill, an assigned drift, a late corporate action, a backdated booking and a reversal. The
// facts (dividends, charges and similar payments) are reallocated in date order, then the accruals and postings, and then the
// fees. Only the differences are booked.
#pragma once

#include "actors/treasury/interest/cost_shares.hpp"
#include "actors/treasury/facts/fact_booking.hpp"

namespace tally {

// Whether a change at `at` may affect something that is booked. `product` is empty if no position changes.
bool precedes_a_booking(const TreasuryState& state, ProductId product, Time at);

// Restates the cash facts, accruals and fees that depend on the draft's late events. TreasuryDraft::review calls it. If the
// events reverse a booking, `reversed` points to it, and must not point into the draft's own state.
void restate_dependents(TreasuryDraft& draft, const Booking* reversed = nullptr);

// Reverses the interest and fees of days that ended while the clock was wrongly ahead, and reschedules the end of the current
// day.
void reverse_future_accruals(TreasuryDraft& draft);

// Corrects a posting for changes that were booked after its days had accrued. Only for days accrued under rules version 7 or
// earlier.
void restate_accruals(std::uint64_t number, const CostPeriod& period, TreasuryDraft& draft);

// Refuses a position-changing fact that is dated before a booked one. The later fact cannot be restated, because trades depend on
// it, so it must be reversed first.
std::optional<FactRefusal> check_no_later_conversion(const TreasuryState& state, const FactRecord& record);

}  // namespace tally
