// The order in which a resumed entity alternated between its queued inputs and its own events.
#pragma once

#include "messages/supervision.hpp"

namespace tally {

// The host records it among a resumed entity's events. Those before it were decided before the entity took the entry `input`.
struct QueuedInputTaken {
  static constexpr About about{432, 1, Layer::system, "system.supervision", "entity input", all_fields, Speaker::shard, 7};
  EntityRef entity{};
  std::uint64_t input = 0;
};
BOOST_DESCRIBE_STRUCT(QueuedInputTaken, (), (entity, input))

}  // namespace tally
