// Ordering marker for an entity (an actor of the account) that resumes after a suspension. It records how the inputs that were
// queued in the meantime interleave with the entity's own events.
#pragma once

#include "messages/supervision.hpp"

namespace tally {

// The host writes it between a resumed entity's events. Events before it were emitted before the entity processed the journal
// entry at offset `input`.
struct QueuedInputTaken {
  static constexpr About about{432, 1, Layer::system, "system.supervision", "entity input", all_fields, Speaker::shard, 7};
  EntityRef entity{};
  std::uint64_t input = 0;
};
BOOST_DESCRIBE_STRUCT(QueuedInputTaken, (), (entity, input))

}  // namespace tally
