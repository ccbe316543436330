// The cash reconciliation of rules versions 8 and earlier, which infers transfers from the balance. It is kept to replay old
// journals.
//
// Only a balance that matches whole transfers shows which of them have happened. Any other balance gets the worst-case
// interpretation, so that a wrong booking is not mistaken for a payment. In ReconciliationState::open_transfers, a withdrawal is
// negative once a reconciliation has seen it leave the broker.
#pragma once

#include "actors/reconciliation/remainders.hpp"

namespace tally::reconciling {

// Returns the open transfers with all amounts positive.
TransfersInTransit open_transfers_of(const ReconciliationState& state);

std::optional<CashCheck> legacy_cash_check(const ReconciliationState& state, const CashDifference& difference,
                                           std::uint64_t& new_drifts, Time now, Output& out);
Money hidden_deficit_max(const ReconciliationState& state);
Money legacy_deficit_with_open_drifts(const ReconciliationState& state, Money excess, Money noise, Time now);

// Explains why the drift cannot be assigned yet, and what to do. Empty if no withdrawal can account for the drift.
std::string pending_withdrawal_error(const ReconciliationState& state, const OpenDrift& drift);

void note_legacy_flow(ReconciliationState& state, const InvestorLedgerUpdated& moved);
void note_open_transfer(ReconciliationState& state, const Transfer& transfer);
// Call this after the reconciliation's drifts have been applied to the state.
void note_legacy_check(ReconciliationState& state, const CashCheck& check);

}  // namespace tally::reconciling
