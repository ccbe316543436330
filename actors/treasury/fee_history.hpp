// The inputs of recent fee assessments, from which fee_replay.hpp computes them again.
#pragma once

#include "actors/rule_changes.hpp"
#include "actors/treasury/state.hpp"

namespace tally {

// Beyond this many rows and marks, the oldest days without a charge keep only their marks. A replay then corrects their
// management fee in proportion to the change of equity.
inline constexpr std::size_t fee_accrual_rows_max = 20'000;
// Beyond this many, or after booking_age_max_ns, the oldest assessments are dropped.
inline constexpr std::size_t fee_history_rows_max = 250'000;

// Derives the inputs of an assessment that earlier rules made. Call it before the event is folded.
void derive_fee_basis(TreasuryState& state, const FeesAssessed& assessed);

// In the order in which they were made. A day that a value date has added has its place in time.
std::vector<const FeeBasisRecorded*> assessments_in_order(const FeeHistory& history);

// Whether the day has lost its rows.
inline bool is_thinned(const FeeBasisRecorded& basis) { return basis.rows.empty() && !basis.backdated; }

// Forgets the days that ended by a wrong clock, and moves all else that is dated after `now` to that time.
void drop_future_fees(TreasuryState& state, Time now);

PeriodMark present_mark(const TreasuryState& books, ProductId product);

}  // namespace tally
