// The cash check of rules 8 and earlier, which infers transfers from the balance. It is kept to replay their journals.
//
// Only a balance that matches whole transfers shows which of them have happened. Any other balance is read in the least
// favourable way, so that a wrong booking cannot pass for a payment. In ReconciliationState::open_transfers, a withdrawal that a
// comparison has seen leave is negative.
#pragma once

#include "actors/reconciliation/remainders.hpp"

namespace tally::reconciling {

// With positive amounts.
TransfersInTransit open_transfers_of(const ReconciliationState& state);

std::optional<CashCheck> legacy_cash_check(const ReconciliationState& state, const CashDifference& difference,
                                           std::uint64_t& numbered_up, Time now, Output& out);
Money unproven_cash(const ReconciliationState& state);
Money legacy_deficit_beside_drifts(const ReconciliationState& state, Money excess, Money noise, Time now);

// Why the drift cannot be assigned yet, and what to do. Empty if no withdrawal can explain it.
std::string withdrawal_doubt(const ReconciliationState& state, const OpenDrift& drift);

void note_legacy_flow(ReconciliationState& state, const InvestorLedgerUpdated& moved);
void note_open_transfer(ReconciliationState& state, const Transfer& transfer);
// The state already has the drifts of the comparison.
void note_legacy_check(ReconciliationState& state, const CashCheck& check);

}  // namespace tally::reconciling
