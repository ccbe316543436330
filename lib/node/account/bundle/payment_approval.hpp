// The rule for the second approval of the bank details that investors see.
#pragma once

#include "actors/transfers/transfers.hpp"
#include "node/config/profile.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

// The transfer policy in force, if it requires a second operator to approve the payment instructions of `next`.
inline std::optional<TransferPolicy> policy_guarding_payment_instructions(const Profile& before, const Profile& next,
                                                                          const Journal& journal, Symbol account) {
  if (before.payment_instructions == next.payment_instructions) return std::nullopt;
  const TransferPolicy policy = ShardReading(journal, account).state<Transfers>(account).policy;
  return policy.control() == TransferControl::second_approval ? std::optional(policy) : std::nullopt;
}

}  // namespace tally
