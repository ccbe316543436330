// Everything that waits for an operator without preventing trading. A routine task, such as an approval, has the severity info.
#pragma once

#include "node/core/health.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/views/open_alerts.hpp"

namespace tally {

// Transfers, approvals, held withdrawals, cash breaks, shortfalls and missed entries: at most one task of each code.
std::vector<HealthProblem> account_tasks(ShardReading& reading, Symbol account, const MismatchCounts& mismatches);

// Adds one task for each rule with unacknowledged critical alerts, unless `health` already lists that code.
void add_alert_tasks(const AlertGroups& open, HostedHealth& health);

}  // namespace tally
