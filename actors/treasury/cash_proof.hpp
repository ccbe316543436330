// The comparison with the broker's cash that precedes a payout or a seal.
//
// It must begin after the request and after the last manual booking. Fills and the broker's own reports do not void it. Transfers
// in transit can hide a mistyped amount from it, so income stays in doubt until the balance confirms it.
#pragma once

#include "actors/rule_changes.hpp"
#include "actors/treasury/valuation.hpp"

namespace tally {

// None if such a comparison is complete, or none is needed. Its result is TreasuryState::cash_check.
std::optional<BrokerDoubt> awaited_cash_check(const TreasuryState& state, std::uint64_t requested_after);

// As of the last comparison. While a position drift is open, it is the deficit that the unassigned trades cannot explain.
Money missing_cash(const TreasuryState& state);

// Both are in the account's currency.
Money value_of_drift(const TreasuryState& state, const UnassignedDrift& drift);
Money unconfirmed_income(const CashProof& proof, InvestorId investor);

inline void void_cash_proof(CashProof& proof) { proof.before_booking = proof.requested; }
void note_in_proof(CashProof& proof, const FactRecorded& recorded);
void note_in_proof(TreasuryState& state, const ReconciliationCompleted& completed);

void note_new_income(TreasuryState& state, InvestorId investor, const std::string& currency, Money amount);

template <class MoneyEvent>
void note_income_in_proof(TreasuryState& state, const MoneyEvent& event) {
  CashProof& proof = state.proof;
  if (!state.balance_reported || event.fact == 0 || event.fact == proof.reported_fact) return;
  if (event.broker_cash > Money{}) void_cash_proof(proof);
  for (const auto& row : event.rows) note_new_income(state, row.investor, event.currency, row.cash + row.residual);
}

}  // namespace tally
