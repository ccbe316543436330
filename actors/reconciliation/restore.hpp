// The start and the end of a restored account's hold, and its list of lost fills (restore_state.hpp).
#pragma once

#include "actors/reconciliation/drifts.hpp"

namespace tally::reconciling {

// These return null if there is none. An empty product stands for any.
const LostFill* lost_fill(const ReconciliationState& state, std::uint64_t number);
const LostFill* oldest_open_fill(const ReconciliationState& state, ProductId product = {});
const LostFill* fill_assigned_as(const ReconciliationState& state, std::uint64_t drift);

// The broker's balance less the books' cash, without the trades that have a price and no owner. Defined in comparison.cpp.
std::optional<Money> unrecorded_cash(const ReconciliationState& state);

// Takes a fill out of its product's drifts after its assignment, or puts it back after the reversal of that.
enum class FillMove : std::uint8_t { to_owners, to_drifts };
void move_lost_fill(ReconciliationState state, const LostFill& fill, FillMove move, std::uint64_t new_drifts, Time now,
                    Output& out);

void note_in_restore(ReconciliationState& state, const ShardStarted& started);
void note_in_restore(ReconciliationState& state, const ReportMismatched& report);
void note_in_restore(ReconciliationState& state, const VenueFactReported& fact);
void note_in_restore(ReconciliationState& state, const DriftResolved& resolved);
void note_in_restore(ReconciliationState& state, const ReconciliationCompleted& completed);

}  // namespace tally::reconciling
