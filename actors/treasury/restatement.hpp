// Late equals on time: one recomputation follows every ledger change that took effect before something that is booked.
//
// A late fill, a bust, an assigned drift, a late fact, a value date and a reversal are all such changes. The facts are allocated
// again in the order of their dates, then the accruals and postings, and then the fees. Only the differences are booked.
#pragma once

#include "actors/treasury/cost_shares.hpp"
#include "actors/treasury/fact_booking.hpp"

namespace tally {

// Whether a change at `at` may affect something that is booked. `product` is empty if no position changes.
bool precedes_a_booking(const TreasuryState& state, ProductId product, Time at);

// Restates the cash facts, accruals and fees that depend on the draft's late events. TreasuryDraft::review calls it. If the
// events take back a booking, `reversed` names it, and must not refer into the draft's own state.
void restate_dependents(TreasuryDraft& draft, const Booking* reversed = nullptr);

// Reverses the interest and fees of the days that ended by a wrong clock, and sets the end of the present day.
void take_back_future_days(TreasuryDraft& draft);

// For days that rules 7 or earlier have accrued: corrects a posting for the changes that were booked after those days.
void restate_accruals(std::uint64_t number, const CostPeriod& period, TreasuryDraft& draft);

// A fact that changes positions is not restated, because trades have built on it. An earlier one must therefore wait until it is
// reversed.
std::optional<FactRefusal> check_no_later_conversion(const TreasuryState& state, const FactRecord& record);

}  // namespace tally
