// The tasks about outside signal sources whose position may differ from the one that their followers copy.
#pragma once

#include "node/core/health.hpp"
#include "node/operations/idle_subscriptions.hpp"
#include "node/operations/status_fold.hpp"

namespace tally {

// At most one task of each code for a source.
void add_source_tasks(ShardReading& reading, const StatusFacts& facts, const FollowedSources& followed,
                      std::vector<HealthProblem>& rows);

}  // namespace tally
