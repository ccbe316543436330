// Operator tasks: items that need attention but do not prevent trading. A routine task, such as an approval, has severity info.
// Each task concerns one subject. At most rows_per_code_max tasks per code are listed, and the last one counts the omitted ones.
#pragma once

#include "node/core/health.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/storage/users/user_log.hpp"
#include "node/views/open_alerts.hpp"
#include "node/views/position_mismatches.hpp"

namespace tally {

// Money to send, approvals, held withdrawals, cash breaks, shortfalls and missed entries.
std::vector<HealthProblem> account_tasks(ShardReading& reading, Symbol account, const std::vector<PositionMismatch>& mismatches,
                                         Time now);

// The unacknowledged critical alerts whose cause `health` does not list.
void add_alert_tasks(const AlertGroups& open, HostedHealth& health);

void add_reduced_withdrawal_tasks(const std::map<InvestorId, AlertTriggered>& alerts, Time now, HostedHealth& health);

// Several checks pause during a catch-up. This keeps the cause of each open alert that had not ended `before`, so that no alert
// ends or returns meanwhile.
void keep_alert_causes(const AlertGroups& open, const HostedHealth& before, HostedHealth& health);

// The changes to users that wait for a second operator at wall time `now`.
void add_user_tasks(UserLog& users, Time now, HostedHealth& health);

// Adds a task to close the period that contains `open_since`, if it has ended. The period is as long as `last_closed`, or a month
// if that is empty.
void add_period_task(const std::string& last_closed, Time open_since, const std::string& time_zone, Time now,
                     HostedHealth& health);

}  // namespace tally
