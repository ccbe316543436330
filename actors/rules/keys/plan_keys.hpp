// The idempotency key shared by the allotments, releases and changed terms of one investment plan step (InvestmentDue). No
// command uses such a key, so entities do not store it for deduplication.
#pragma once

#include <string>

#include "actors/rules/keys/payment_keys.hpp"
#include "messages/ids.hpp"

namespace tally {

// The keys of the trades that no payment or signal has caused. A trace reads the cause from them.
inline constexpr std::string_view income_key_prefix = "tally:income:", fee_sale_key_prefix = "tally:fee-sale:";

inline IdempotencyKey numbered_key(std::string_view prefix, std::uint64_t number) {
  return IdempotencyKey(std::string(prefix) + std::to_string(number));
}

inline IdempotencyKey plan_step_key(std::uint64_t number) { return numbered_key(plan_step_key_prefix, number); }

inline bool is_plan_step(const IdempotencyKey& key) { return decode_key(key).role == KeyRole::plan_step; }

}  // namespace tally
