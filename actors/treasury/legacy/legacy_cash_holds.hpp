// Withdrawal holds that infer transfers from the broker's balance. They apply to the states of journals of rules version 8 and
// earlier, until the first reconciliation after the upgrade lists the pending transfers.
#pragma once

#include "actors/rules/old_journals.hpp"
#include "actors/treasury/payouts/solvency.hpp"

namespace tally {

// The largest deficit that transfers in transit may be masking, as of the last reconciliation. Zero if whole transfers explain
// the balance.
Money hidden_deficit(const TreasuryState& state);

// The recorded deposits that the broker's balance does not show yet.
inline Money awaited_deposits(const TreasuryState& state) {
  return !proves_cash(state.rules) ? state.cash_check.awaited : std::min(state.cash_check.awaited, state.cash_check.deposits);
}

// If whole deposits explain a deficit between the two bounds, holds them back until the next exact reconciliation and returns
// true.
bool attribute_deficit_to_deposits(TreasuryState& state, Money deficit_min, Money deficit_max);

// Returns the amount that the depositors cannot cover.
Money hold_back_deposits(const TreasuryState& state, Solvencies& solvencies);
void hold_back_hidden_deficit(const TreasuryState& state, Solvencies& solvencies);

}  // namespace tally
