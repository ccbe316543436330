// Withdrawals that no operator started, or that are booked after their command has returned. Only an operator can send the money,
// so each is tracked as a transfer even if no transfer policy is enabled.
#pragma once

#include "actors/rule_changes.hpp"
#include "messages/ledger.hpp"

namespace tally {

inline constexpr std::string_view loss_limit_key_prefix = "loss-limit-";
inline constexpr std::string_view supplement_key_prefix = "tally:supplement:";

// The API names the investor as the requester if one of their logins sent the command.
inline bool is_own_withdrawal(const WithdrawFunds& command) { return command.by.text() == command.investor.text(); }

// Resubmitting an open withdrawal with this requester name creates its transfer. It never starts a new withdrawal.
inline constexpr std::string_view unattended_requester = "tally:unattended";
inline bool is_left_unattended(const WithdrawFunds& command) { return command.by.text() == unattended_requester; }
inline WithdrawFunds left_unattended(WithdrawFunds command) {
  command.by = OperatorId(unattended_requester);
  return command;
}

inline bool is_loss_limit_withdrawal(const IdempotencyKey& key) { return key.text().starts_with(loss_limit_key_prefix); }

// Whether the key belongs to an automatic follow-up payout to a closed investor.
inline bool is_supplementary_payout(const IdempotencyKey& key) { return key.text().starts_with(supplement_key_prefix); }

}  // namespace tally
