// The key of a request to approve new payment instructions. The request is an AnnounceDeposit without an investor, whose
// reference describes the change to the approver. The key names the configuration version that holds the change.
#pragma once

#include <string>

#include "messages/ids.hpp"

namespace tally {

inline constexpr std::string_view payment_instructions_key_prefix = "payment-instructions:";

inline IdempotencyKey payment_instructions_key(std::uint64_t version) {
  return IdempotencyKey(std::string(payment_instructions_key_prefix) + std::to_string(version));
}

// Empty for any other key.
inline std::string payment_instructions_version(const IdempotencyKey& key) {
  if (!key.text().starts_with(payment_instructions_key_prefix)) return "";
  return std::string(key.text().substr(payment_instructions_key_prefix.size()));
}

}  // namespace tally
