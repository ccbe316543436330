// The part of the broker's balance that open transfers explain, from rules 8 on.
//
// Only a balance that matches whole transfers shows which of them have happened. Any other balance is read in the least
// favourable way, so that a wrong booking cannot pass for a payment. In ReconciliationState::open_transfers, a withdrawal that a
// comparison has seen leave is negative.
#pragma once

#include "actors/reconciliation/remainders.hpp"

namespace tally::reconciling {

// With positive amounts.
TransfersInTransit open_transfers_of(const ReconciliationState& state);

bool is_whole_transfers(const ReconciliationState& state, Money amount);

// `nearest` assumes the transfers that leave the smallest difference.
CashDifference least_favourable(const ReconciliationState& state, const CashDifference& nearest);

// Keeps a recorded deposit in transit while an announced deposit or an unsent withdrawal could explain the balance. If an
// announced deposit seems to have arrived in part, its rest may be a loss. `awaited` then exceeds `deposits` by that amount.
void await_hidden_deposits(const ReconciliationState& state, const CashDifference& difference, Time now, CashCheck& check);

// The sum of the withdrawals in transit that have no transfer.
Money untracked_withdrawals(const ReconciliationState& state, Time now);

// The most that those and the announced deposits may have added to a balance with this surplus. They may hide a loss.
Money transfers_behind(const ReconciliationState& state, Money surplus, Time now);

// Why the drift cannot be assigned yet, and what to do. Empty if no withdrawal can explain it.
std::string withdrawal_doubt(const ReconciliationState& state, const OpenDrift& drift);

void note_recent_flow(ReconciliationState& state, const InvestorLedgerUpdated& moved);
void note_open_transfer(ReconciliationState& state, const Transfer& transfer);
// The state already has the drifts of the comparison.
void note_departed_withdrawals(ReconciliationState& state);

}  // namespace tally::reconciling
