// The task to choose who covers a shortfall (actors/treasury/protection/shortfall_cover.hpp).
#pragma once

#include "node/core/phrase.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

struct CoverTask {
  Phrase text;
  Phrase remedy;
};

// None unless the choice is missing, and a subscription or a plan uses shorts or leverage.
std::optional<CoverTask> cover_task(ShardReading& reading, Symbol account);

}  // namespace tally
