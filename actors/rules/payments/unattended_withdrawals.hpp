// Identifies unattended withdrawals: those that an investor or the system started, and those that complete after the operator's
// command has returned. Only an operator can send the money, so each gets a transfer record even without a transfer policy.
#pragma once

#include "actors/rules/keys/payment_keys.hpp"
#include "messages/ledger.hpp"

namespace tally {

// Whether the investor requested the withdrawal. The API sets `by` to the investor's name in that case.
inline bool is_own_withdrawal(const WithdrawFunds& command) { return command.by.text() == command.investor.text(); }

// A reserved requester name. Resubmitting an open withdrawal under it only creates the transfer record, never a new withdrawal.
inline constexpr std::string_view unattended_requester = "tally:unattended";
inline bool is_left_unattended(const WithdrawFunds& command) { return command.by.text() == unattended_requester; }
inline WithdrawFunds as_unattended_withdrawal(WithdrawFunds command) {
  command.by = OperatorId(unattended_requester);
  return command;
}

inline bool is_loss_limit_withdrawal(const IdempotencyKey& key) { return decode_key(key).role == KeyRole::loss_limit; }

// Whether the key belongs to an automatic follow-up payout to a closed investor.
inline bool is_supplementary_payout(const IdempotencyKey& key) { return decode_key(key).role == KeyRole::supplement; }

}  // namespace tally
