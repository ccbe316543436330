// The idempotency key shared by the allotments, releases and changed terms of one investment plan step (InvestmentDue). No
// command uses such a key, so entities do not store it for deduplication.
#pragma once

#include <string>

#include "actors/rules/keys/payment_keys.hpp"
#include "messages/ids.hpp"

namespace tally {

inline IdempotencyKey plan_step_key(std::uint64_t number) {
  return IdempotencyKey(std::string(plan_step_key_prefix) + std::to_string(number));
}

inline bool is_plan_step(const IdempotencyKey& key) { return decode_key(key).role == KeyRole::plan_step; }

}  // namespace tally
