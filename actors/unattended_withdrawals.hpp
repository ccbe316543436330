// Withdrawals that no operator started. Only an operator can send the money, so each becomes a transfer even without a policy.
#pragma once

#include "messages/ledger.hpp"

namespace tally {

inline constexpr std::string_view loss_limit_key_prefix = "loss-limit-";

constexpr bool tracks_unattended_withdrawals(std::uint16_t rules) { return rules >= 7; }

// The API names the investor as the requester if one of their logins sent the command.
inline bool is_own_withdrawal(const WithdrawFunds& command) { return command.by.text() == command.investor.text(); }

inline bool is_loss_limit_withdrawal(const IdempotencyKey& key) { return key.text().starts_with(loss_limit_key_prefix); }

}  // namespace tally
