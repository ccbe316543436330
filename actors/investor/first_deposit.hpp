// The deposit that adds an investor. It is denied if the investor already owns anything, so of two simultaneous requests for
// one id, the second cannot credit the first person. The idempotency key marks such a deposit.
#pragma once

#include "actors/first_deposit_key.hpp"
#include "actors/investor/investor.hpp"
#include "actors/rule_changes.hpp"

namespace tally {

inline bool credits_existing_investor(const Investor::State& state, const DepositFunds& deposit, std::uint16_t rules) {
  return guards_first_deposits(rules) && is_first_deposit_key(deposit.key) &&
         (state.unallotted != Money{} || state.receivable != Money{} || !state.holdings.empty() || state.withdrawal);
}

}  // namespace tally
