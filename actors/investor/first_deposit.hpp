// The guard on a new investor's first deposit, which is marked by its idempotency key. The deposit is denied if the investor
// already owns anything. So if two people are added under one id at once, the second deposit cannot be credited to the first.
#pragma once

#include "actors/rules/keys/first_deposit_key.hpp"
#include "actors/investor/investor.hpp"

namespace tally {

inline bool credits_existing_investor(const Investor::State& state, const DepositFunds& deposit) {
  return is_first_deposit_key(deposit.key) &&
         (state.unallotted != Money{} || state.receivable != Money{} || !state.holdings.empty() || state.withdrawal);
}

}  // namespace tally
