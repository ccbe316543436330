// The ledger key under which a transfer's deposit, or the bank's reversal of it, is booked.
#pragma once

#include <charconv>
#include <string>

#include "messages/ids.hpp"

namespace tally {

inline constexpr std::string_view deposit_key_prefix = "transfer:";

inline IdempotencyKey deposit_key_of(std::uint64_t transfer, bool is_reversal) {
  return IdempotencyKey(std::string(deposit_key_prefix) + std::to_string(transfer) + (is_reversal ? ":reversal" : ""));
}

// Returns the transfer number in a deposit key, or zero for any other key.
inline std::uint64_t transfer_of_deposit_key(const IdempotencyKey& key) {
  const std::string_view text = key.text();
  std::uint64_t transfer = 0;
  if (text.starts_with(deposit_key_prefix))
    std::from_chars(text.data() + deposit_key_prefix.size(), text.data() + text.size(), transfer);
  return transfer;
}

}  // namespace tally
