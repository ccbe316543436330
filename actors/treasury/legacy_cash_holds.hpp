// The holds of rules 8 and earlier, which infer transfers from the balance. They are kept to replay those rules' journals.
#pragma once

#include "actors/rule_changes.hpp"
#include "actors/treasury/solvency.hpp"

namespace tally {

// The most that may be missing behind transfers in transit, as of the last comparison. Zero if whole transfers explain the
// balance.
Money hidden_deficit(const TreasuryState& state);

// The recorded deposits that the balance lacks.
inline Money awaited_deposits(const TreasuryState& state) {
  return !proves_cash(state.rules) ? state.cash_check.awaited : std::min(state.cash_check.awaited, state.cash_check.deposits);
}

// If whole deposits explain a deficit between the two amounts, they are held back until the next exact comparison.
bool await_deposits_beside_drifts(TreasuryState& state, Money least, Money most);

// Returns what the depositors cannot cover.
Money hold_back_deposits(const TreasuryState& state, Solvencies& all);
void hold_back_hidden_deficit(const TreasuryState& state, Solvencies& all);

}  // namespace tally
