// The tasks for money that is not invested as intended: idle deposits, unpaid fees, changed plans, and the trades of a deposit or
// a rebalance that were refused or take too long.
#pragma once

#include <functional>

#include "node/core/health.hpp"
#include "node/operations/idle_deposits.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

std::vector<HealthProblem> plan_tasks(ShardReading& reading, Symbol account, const IdleDeposits& idle);

// A purchase or a sale that has not ended yet.
struct OpenResize {
  SubscriptionId subscription;
  ProductId product;
  bool buys = false;
  Time since;
  RuleId obstacle;
};
std::vector<OpenResize> open_resizes(ShardReading& reading);

// `open_ns` is the time for which a product could have been traded since then.
void add_delayed_resizes(const std::vector<OpenResize>& resizes, const std::function<std::int64_t(ProductId, Time)>& open_ns,
                         std::vector<HealthProblem>& rows);

// For an investor whose free cash is overdrawn. Its remedy names the sales that raise the cash.
std::optional<HealthProblem> plan_overdraft_task(ShardReading& reading, Symbol account, InvestorId investor, Time now);

}  // namespace tally
