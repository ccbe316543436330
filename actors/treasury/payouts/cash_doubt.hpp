// The consequences of cash reconciliation: which amounts are held back from withdrawal, and when payouts stop. The suspense is
// the amount that the account may have lost, given the broker's balance and the pending transfers.
//
// Invariants
// - A pending deposit is held back from its investor. Accrued broker fees are held back from the investors who have traded.
// - The suspense is held back once, from all investors pro rata.
// - A deposit or a withdrawal does not change any investor's share of the suspense.
// - Payouts stop for all investors only if more than 1 % of the account's equity is missing.
#pragma once

#include "actors/treasury/payouts/solvency.hpp"
#include "messages/transfers.hpp"

namespace tally {

Money suspense_of(const TreasuryState& state);

// Until a reconciliation has listed the pending transfers, any missing amount stops payouts.
bool missing_cash_stops_payouts(const TreasuryState& state);

// Whether the payouts need cash that is in the books but not at the broker. A payout that exceeds even the booked cash is a
// margin loan and is left to the broker, unless a pending deposit has been invested.
bool exceeds_broker_cash(const TreasuryState& state, Money payouts);

// Whether the payout pays another investor's paper deposit. Its cash then stays at the broker.
bool funds_paper_deposit(const TreasuryState& state, const PayoutRequested& payout);
PayoutHold broker_cash_hold();

// These require CashProof::doubt to be set. hold_back_pending_deposits() returns the amount that the depositors cannot cover.
// Pass that amount to hold_back_suspense().
Money hold_back_pending_deposits(const TreasuryState& state, Solvencies& solvencies);
void hold_back_accrued_fees(const TreasuryState& state, Solvencies& solvencies);
void hold_back_suspense(const TreasuryState& state, Money uncovered_deposits, Solvencies& solvencies);

AlertTriggered missing_cash_alert(const TreasuryState& state, Time now);

// ---- event handlers ----
void record_expected_cash_range(TreasuryState& state, const ReconciliationCompleted& completed);
// Updates the suspense while position drifts are open, and returns the missing amount. The balance is an estimated `gap_min +
// proceeds` to `gap_max` below the upper bound of its expected range. A gap of `gap_min` is certain.
Money update_suspense_during_drifts(TreasuryState& state, Money gap_min, Money proceeds, Money gap_max);
void update_payout_stop(TreasuryState& state, Money missing_before);
void record_cash_flow_during_hold(TreasuryState& state, const InvestorLedgerUpdated& moved);
void update_pending_transfer(TreasuryState& state, const TransferUpdated& updated);

}  // namespace tally
