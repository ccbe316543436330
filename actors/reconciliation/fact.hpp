// The alert code and the deduplication key for a venue fact: a change that the broker made without an order from us, such as a
// liquidation.
#pragma once

#include "actors/rules/drift_facts.hpp"
#include "messages/codes.hpp"

namespace tally {

inline const RuleId venue_fact(Code::VENUE_FACT);  // the code of the alert that records a venue fact

// The key is the broker's execution id, or the timestamp if there is no id.
inline IdempotencyKey fact_key(const VenueFactReported& fact) {
  return IdempotencyKey(fact.execution.empty() ? "at:" + std::to_string(fact.at.ns) : std::string(fact.execution.text()));
}

}  // namespace tally
