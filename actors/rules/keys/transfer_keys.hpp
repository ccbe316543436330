// The ledger key under which a transfer's deposit, or the bank's reversal of it, is booked.
#pragma once

#include <string>

#include "actors/rules/keys/payment_keys.hpp"
#include "messages/ids.hpp"

namespace tally {

inline IdempotencyKey deposit_key_of(std::uint64_t transfer, bool is_reversal) {
  return IdempotencyKey(std::string(deposit_key_prefix) + std::to_string(transfer) + (is_reversal ? ":reversal" : ""));
}

// Returns the transfer number in a deposit key, or zero for any other key.
inline std::uint64_t transfer_of_deposit_key(const IdempotencyKey& key) { return decode_key(key).transfer; }

}  // namespace tally
