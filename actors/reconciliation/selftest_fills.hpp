// The fills of `tally broker selftest`, which trades a paper account while no node runs.
//
// They are added up until the broker's next complete report, which follows them all. Their result is booked before anything is
// compared, so it opens no drift. Dust is written off instead of assigned: the first investor may have no subscription in the
// coin, and the dust of two tests would be a position that is too small to close.
#pragma once

#include "actors/reconciliation/drifts.hpp"

namespace tally::reconciling {

bool is_selftest_fill(const ReconciliationState& state, const VenueFactReported& report);
void add_selftest_fill(ReconciliationState& state, const VenueFactReported& fill);

// Emits the result of each product, and repeats the open request to the broker.
void settle_selftest(const ReconciliationState& state, const Moment& moment, Output& out);

// Call it when the positions of a new report are in the state.
void deduct_selftest_dust(ReconciliationState& state);

}  // namespace tally::reconciling
