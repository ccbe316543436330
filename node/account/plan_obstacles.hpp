// The settings of an account that keep parts of an investment plan from trading. They do not make the plan invalid, because
// either may be changed first.
#pragma once

#include <map>

#include "node/core/phrase.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

using BindingsByStrategy = std::map<SignalSourceId, std::vector<StrategyBinding>>;

struct PlanObstacle {
  std::string text;  // this and the next are sentences without their final period
  Phrase remedy;
  bool is_certain = true;  // otherwise it depends on the signals or the prices
};

std::vector<PlanObstacle> plan_obstacles(ShardReading& reading, Symbol account, const InvestmentPlan& plan,
                                         const BindingsByStrategy& strategies);

}  // namespace tally
