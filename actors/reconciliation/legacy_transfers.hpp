// The folding of deposits, withdrawals and cash reconciliations that were recorded under rules versions 8 and earlier.
//
// In ReconciliationState::open_transfers, a withdrawal is negative once a reconciliation has seen it leave the broker.
#pragma once

#include "actors/reconciliation/remainders.hpp"

namespace tally::reconciling {

// Returns the open transfers with all amounts positive.
TransfersInTransit open_transfers_of(const ReconciliationState& state);

void note_legacy_flow(ReconciliationState& state, const InvestorLedgerUpdated& moved);
void note_open_transfer(ReconciliationState& state, const Transfer& transfer);
// Call this after the reconciliation's drifts have been applied to the state.
void note_legacy_check(ReconciliationState& state, const CashCheck& check);

}  // namespace tally::reconciling
