// Late equals on time: a ledger change that took effect before a booked fact allocates that fact again.
//
// A late fill, a bust, an assigned drift, a late fact and a reversal are all such changes. Facts are restated in the order of
// their effective times, because each correction is a late change for the facts that follow.
#pragma once

#include "actors/treasury/cost_shares.hpp"
#include "actors/treasury/fact_booking.hpp"

namespace tally {

// Whether a change at `at` may affect something that is booked. `product` is empty if no position changes.
bool precedes_a_booking(const TreasuryState& state, ProductId product, Time at);

// Restates the cash facts and the fees that depend on the draft's late events. TreasuryDraft::review calls it. If the events
// take back a booking, `reversed` names it, and must not refer into the draft's own state.
void restate_dependents(TreasuryDraft& draft, const Booking* reversed = nullptr);

// Corrects a posting's accruals for the changes that were booked after their days.
void restate_accruals(std::uint64_t number, const CostPeriod& period, TreasuryDraft& draft);

// A fact that changes positions is not restated, because trades have built on it. An earlier one must therefore wait until it is
// reversed.
std::optional<FactRefusal> check_no_later_conversion(const TreasuryState& state, const FactRecord& record);

}  // namespace tally
