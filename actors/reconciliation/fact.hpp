// What the provider did and no book has: by what it is told from its repetition, and whether a drift can be made of it.
#pragma once

#include "actors/drift_facts.hpp"
#include "messages/codes.hpp"

namespace tally {

inline const RuleId venue_fact(Code::VENUE_FACT);  // the alert that records it

// The provider's id of it; of one that has none, its moment.
inline IdempotencyKey fact_key(const VenueFactReported& fact) {
  return IdempotencyKey(fact.execution.empty() ? "at:" + std::to_string(fact.at.ns) : std::string(fact.execution.text()));
}

}  // namespace tally
