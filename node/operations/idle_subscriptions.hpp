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
  std::map<std::pair<SignalSourceId, ProductId>, SubscriptionId> followers{};  // one active subscription for each pair
  std::set<ProductId> signalled_without_subscribers{};              // products signalled by a source without subscribers
  std::map<SignalSourceId, std::vector<SubscriptionId>> holders{};  // the subscriptions that have a position
  std::set<std::pair<SignalSourceId, ProductId>> planned{};         // the parts of the plans that have investors
};

FollowedSources read_followed_sources(ShardReading& reading);

// A source without signals may be an external one that has not started yet. It is reported only if its name looks mistyped.
std::vector<HealthProblem> idle_subscription_problems(const FollowedSources& followed, const HeardSources& known_sources,
                                                      const std::vector<StrategyProgress>& strategies);

}  // namespace tally
