// The stored inputs of recent fee assessments, from which fee_replay.hpp recomputes them.
#pragma once

#include "actors/treasury/state.hpp"

namespace tally {

// Beyond this many rows and mark prices, the oldest days without a charge are thinned: they keep only their mark prices. A replay
// then corrects their management fee in proportion to the change in equity.
inline constexpr std::size_t fee_accrual_rows_max = 20'000;
// Beyond this many, or after booking_age_max_ns, the oldest assessments are dropped.
inline constexpr std::size_t fee_history_rows_max = 250'000;

// Reconstructs the inputs of an assessment made under a rules version that did not record them. Call before applying the event.
void derive_fee_basis(TreasuryState& state, const FeesAssessed& assessed);

// The assessments in the order in which they were made. A day that was added by backdating is placed by its date.
std::vector<const FeeBasisRecorded*> assessments_in_order(const FeeHistory& history);

// Whether the day's rows were dropped to save space.
inline bool has_dropped_rows(const FeeBasisRecorded& basis) { return basis.rows.empty() && !basis.backdated; }

// Called after the clock is set back. Drops the days that end after `now`, and moves all other future timestamps to `now`.
void drop_future_fees(TreasuryState& state, Time now);

PeriodMark present_mark(const TreasuryState& books, ProductId product);

}  // namespace tally
