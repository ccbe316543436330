// Active subscriptions that will get no signal, because their source is mistyped or does not trade their product.
#pragma once

#include <map>
#include <set>

#include "node/core/health.hpp"
#include "node/storage/heard_sources.hpp"
#include "node/strategies/strategy_progress.hpp"

namespace tally {

class ShardReading;

struct FollowedSources {
  std::map<std::pair<SignalSourceId, ProductId>, SubscriptionId> followers{};  // one of the active ones
  std::set<ProductId> unheeded{};                                              // a source that nobody follows is invested there
  std::map<SignalSourceId, std::vector<SubscriptionId>> holders{};             // the subscriptions that have a position
};

FollowedSources read_followed_sources(ShardReading& reading);

// A silent source may be an outside one that has not started yet. It is a problem only if another source could have been meant.
std::vector<HealthProblem> idle_subscription_problems(const FollowedSources& followed, const HeardSources& heard,
                                                      const std::vector<StrategyProgress>& strategies);

}  // namespace tally
