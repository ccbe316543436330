// The idempotency key that marks a new investor's first deposit, and the denial text if the investor already exists.
#pragma once

#include <string>

#include "actors/rules/keys/key_fingerprints.hpp"
#include "actors/rules/keys/payment_keys.hpp"
#include "messages/ids.hpp"

namespace tally {

inline bool is_first_deposit_key(const IdempotencyKey& key) { return decode_key(key).role == KeyRole::first_deposit; }

// A client may retry with its own key, or with the result of this function.
inline IdempotencyKey first_deposit_key(const IdempotencyKey& key) {
  if (is_first_deposit_key(key)) return key;
  return IdempotencyKey(std::string(first_deposit_key_prefix) + std::to_string(fingerprint_of(key.text())));
}

inline std::string investor_exists_text(InvestorId investor) {
  return "investor " + std::string(investor.text()) +
         " already exists. For the same person, record a deposit instead. For another person, enter an unused id";
}

}  // namespace tally
