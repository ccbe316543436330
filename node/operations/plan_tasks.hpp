// Operator tasks in the status report for money that is not invested as intended: idle deposits and held parts,
// changed or blocked investment plans, and refused or delayed trades for a deposit or a rebalance.
#pragma once

#include <functional>

#include "actors/treasury/plans/plans.hpp"
#include "node/account/plan_obstacles.hpp"
#include "node/core/health.hpp"
#include "node/operations/idle_deposits.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

std::vector<HealthProblem> plan_tasks(ShardReading& reading, Symbol account, const IdleDeposits& idle,
                                      const BindingsByStrategy& strategies = {});

// An unfinished purchase or sale that resizes a position.
struct OpenResize {
  SubscriptionId subscription;
  ProductId product;
  bool buys = false;
  Time since;
  RuleId obstacle;
};
std::vector<OpenResize> open_resizes(ShardReading& reading);

// Adds a task for each resize that is halted or overdue, and for each sale that waits for the open. `open_ns` returns how long a
// product has been tradable since a given time.
void add_delayed_resizes(const std::vector<OpenResize>& resizes, const std::function<std::int64_t(ProductId, Time)>& open_ns,
                         std::vector<HealthProblem>& rows);

// The task for an investor whose free cash is overdrawn, if any. Its remedy lists the sales that would raise the cash.
std::optional<HealthProblem> plan_overdraft_task(ShardReading& reading, Symbol account, InvestorId investor, Time now);

}  // namespace tally
