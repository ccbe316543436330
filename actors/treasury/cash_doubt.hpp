// The consequences of a comparison with the broker's balance: which amounts are held back, and when payouts stop.
//
// Invariants
//   owner      a pending deposit is held back from its investor, and accrued fees from those who have traded
//   suspense   a possible loss is held back once, from everybody pro rata
//   no race    a deposit or a withdrawal shifts nobody's share of it
//   stop       payouts stop for everybody only if more than 1 % of the account's equity is missing
#pragma once

#include "actors/treasury/solvency.hpp"
#include "messages/transfers.hpp"

namespace tally {

Money suspense_of(const TreasuryState& state);

// Before rules 9, any missing amount does.
bool missing_cash_stops_payouts(const TreasuryState& state);

// Whether the payouts need cash that is in the books, but not at the broker. A payout beyond the books' own cash is
// a margin loan, about which the broker decides, unless a pending deposit has been invested.
bool exceeds_broker_cash(const TreasuryState& state, Money payouts);
PayoutHold broker_cash_hold();

// These need CashProof::doubt. The first returns what the depositors cannot cover, which the last takes.
Money hold_back_pending_deposits(const TreasuryState& state, Solvencies& all);
void hold_back_accrued_fees(const TreasuryState& state, Solvencies& all);
void hold_back_suspense(const TreasuryState& state, Money uncovered_deposits, Solvencies& all);

AlertTriggered missing_cash_alert(const TreasuryState& state, Time now);

// ---- folds ----
void note_range(TreasuryState& state, const ReconciliationCompleted& completed);
// The balance is between `least + proceeds` and `most` below its high end, and certainly `least`. Returns the missing amount.
Money note_suspense_beside_drifts(TreasuryState& state, Money least, Money proceeds, Money most);
void note_missing_cash(TreasuryState& state, Money missing_before);
void note_flow_in_doubt(TreasuryState& state, const InvestorLedgerUpdated& moved);
void note_step_in_doubt(TreasuryState& state, const TransferUpdated& updated);

}  // namespace tally
