// The deposit that adds an investor. It is denied if the investor already owns anything, so of two simultaneous requests for
// one id, the second cannot credit the first person. The idempotency key marks such a deposit.
#pragma once

#include "actors/investor/investor.hpp"
#include "actors/rule_changes.hpp"

namespace tally {

inline constexpr std::string_view first_deposit_key_prefix = "tally:new-investor:";

inline bool is_first_deposit_key(const IdempotencyKey& key) { return key.text().starts_with(first_deposit_key_prefix); }

// A client may retry with its own key, or with the result of this function.
inline IdempotencyKey first_deposit_key(const IdempotencyKey& key) {
  if (is_first_deposit_key(key)) return key;
  return IdempotencyKey(std::string(first_deposit_key_prefix) + std::to_string(fingerprint_of(key.text())));
}

inline bool credits_existing_investor(const Investor::State& state, const DepositFunds& deposit, std::uint16_t rules) {
  return guards_first_deposits(rules) && is_first_deposit_key(deposit.key) &&
         (state.unallotted != Money{} || state.receivable != Money{} || !state.holdings.empty() || state.withdrawal);
}

inline std::string investor_exists_text(InvestorId investor) {
  return "investor " + std::string(investor.text()) +
         " already exists. For the same person, record a deposit instead. For another person, enter an unused id";
}

}  // namespace tally
