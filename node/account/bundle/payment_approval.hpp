// The rule for the second approval of the bank details that investors see.
#pragma once

#include "actors/transfers/transfers.hpp"
#include "node/config/profile.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

inline constexpr std::string_view payment_instructions_setting = "account.paymentInstructions";

inline bool requires_second_approval(const Journal& journal, Symbol account) {
  return ShardReading(journal, account).state<Transfers>(account).policy.control() == TransferControl::second_approval;
}

// Whether the transfer policy requires a second operator to approve the payment instructions of `next`.
inline bool needs_payment_approval(const Profile& before, const Profile& next, const Journal& journal, Symbol account) {
  return before.payment_instructions != next.payment_instructions && requires_second_approval(journal, account);
}

}  // namespace tally
