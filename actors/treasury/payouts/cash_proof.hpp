// The cash proof: the reconciliation with the broker's cash that must precede a payout or the sealing of statements.
//
// The reconciliation must start after the request and after the last manual booking. Fills and the broker's own reports do not
// invalidate it. Transfers in transit can mask a mistyped amount, so income stays unconfirmed until the balance confirms it.
#pragma once

#include "actors/treasury/valuation.hpp"

namespace tally {

// Returns the reconciliation to wait for. Empty if it is complete or not needed. Its result is TreasuryState::cash_check.
std::optional<BrokerDoubt> awaited_cash_check(const TreasuryState& state, std::uint64_t requested_after);

// The cash deficit at the last reconciliation. While a position drift is open, this is the part that the unassigned trades cannot
// explain.
Money missing_cash(const TreasuryState& state);

// Both are in the account's currency.
Money value_of_drift(const TreasuryState& state, const UnassignedDrift& drift);
Money unconfirmed_income(const CashProof& proof, InvestorId investor);

inline void require_new_cash_check(CashProof& proof) { proof.before_booking = proof.requested; }
void update_cash_proof(CashProof& proof, const FactRecorded& recorded);
void update_cash_proof(TreasuryState& state, const ReconciliationCompleted& completed);

void note_new_income(TreasuryState& state, InvestorId investor, const std::string& currency, Money amount);

template <class MoneyEvent>
void track_unconfirmed_income(TreasuryState& state, const MoneyEvent& event) {
  CashProof& proof = state.proof;
  if (!state.balance_reported || event.fact == 0 || event.fact == proof.reported_fact) return;
  if (event.broker_cash > Money{}) require_new_cash_check(proof);
  for (const auto& row : event.rows) note_new_income(state, row.investor, event.currency, row.cash + row.residual);
}

}  // namespace tally
