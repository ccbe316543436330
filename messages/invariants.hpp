// Findings of the live host about the invariants of the entities' states. They are recorded inputs, so a replay checks no
// invariant, and a later version may change them.
#pragma once

#include "messages/supervision.hpp"

namespace tally {

// These entities broke an invariant at the end of a cascade. It replaces their earlier findings. Entries and payouts are held.
struct InvariantBroken {
  static constexpr About about{690, 1, Layer::system, "system.supervision", "invariant at", all_fields, Speaker::shard, 11};
  std::string invariant{};            // the statement that does not hold
  std::vector<EntityRef> entities{};  // ascending, and not empty
  Time at{};
};
BOOST_DESCRIBE_STRUCT(InvariantBroken, (), (invariant, entities, at))

// All invariants of these entities hold again. This ends no hold, because wrong books may have had consequences.
struct InvariantsRestored {
  static constexpr About about{691, 1, Layer::system, "system.supervision", "at", all_fields, Speaker::shard, 11};
  std::vector<EntityRef> entities{};
  Time at{};
};
BOOST_DESCRIBE_STRUCT(InvariantsRestored, (), (entities, at))

// An operator has resumed the account after an InvariantBroken, so payouts continue too.
struct FindingsAccepted {
  static constexpr About about{692, 1, Layer::system, "system.supervision", "key", all_fields, Speaker::shard, 11};
  IdempotencyKey key{};
  OperatorId by{};
};
BOOST_DESCRIBE_STRUCT(FindingsAccepted, (), (key, by))

// A sentence that names the invariant and the first entity.
std::string text_of(const InvariantBroken& broken);

}  // namespace tally
