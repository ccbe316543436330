// Finds active subscriptions that will get no signal, because their source is mistyped or does not trade their product.
#include "node/operations/idle_subscriptions.hpp"

#include <algorithm>

#include "actors/signal/signal.hpp"
#include "actors/subscription/subscription.hpp"
#include "actors/treasury/treasury.hpp"
#include "messages/codes.hpp"
#include "messages/nearest_name.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/strategies/bound_products.hpp"

namespace tally {
namespace {

// A strategy that is still loading lists no products.
bool may_signal_in(const StrategyProgress& strategy, ProductId product) {
  return strategy.products.empty() || is_bound_to(strategy.products, product);
}

bool resembles_a_strategy(SignalSourceId source, const std::vector<StrategyProgress>& strategies) {
  return std::ranges::any_of(strategies, [&](const StrategyProgress& running) {
    const std::string_view written = source.text(), known = running.strategy.text();
    return 2 * letters_between(written, known) <= std::max(written.size(), known.size());
  });
}

HealthProblem idle_problem(SubscriptionId subscription, const std::string& cause, const std::string& remedy) {
  const std::string name(subscription.text());
  return problem_of(Code::SUBSCRIPTION_IDLE,
                    phrase("{}{} does not trade, because {}.", in_terminal("Subscription "), subscription, cause), name,
                    phrase("{}. If the subscription is a mistake, {}.", remedy, suggest(ActionKind::DISABLE, subscription)));
}

}  // namespace

FollowedSources read_followed_sources(ShardReading& reading) {
  FollowedSources followed;
  reading.for_each<Subscription>([&](Symbol name, const Subscription::State& state) {
    if (!state.investor.empty() && state.terms.active && !state.ended && state.source != delivery_source())
      followed.followers.try_emplace({state.source, state.product}, SubscriptionId(name));
    if (held(state) != Quantity{}) followed.holders[state.source].emplace_back(name);
  });
  reading.for_each<Signal>([&](Symbol product, const Signal::State& state) {
    for (const auto& [source, signal] : state.directions)
      if (!state.subscribers.contains(source)) followed.signalled_without_subscribers.emplace(product);
  });
  reading.for_each<Treasury>([&](Symbol, const Treasury::State& state) {
    std::set<PlanId> plans;
    for (const auto& [investor, follower] : state.plans.followers) plans.insert(follower.plan);
    for (const PlanId plan : plans)
      for (const PlanPart& part : state.plans.offered.at(plan).parts)
        for (const ProductId product : part.products) followed.planned.emplace(part.source, product);
  });
  return followed;
}

std::vector<HealthProblem> idle_subscription_problems(const FollowedSources& followed, const HeardSources& known_sources,
                                                      const std::vector<StrategyProgress>& strategies) {
  std::vector<HealthProblem> problems;
  for (const auto& [key, subscription] : followed.followers) {
    const auto& [source, product] = key;
    if (const auto own = std::ranges::find(strategies, source, &StrategyProgress::strategy); own != strategies.end()) {
      if (may_signal_in(*own, product) || followed.planned.contains(key)) continue;  // see PLAN_PART_BLOCKED
      const std::string cause = std::string("strategy ").append(source.text()).append(" is not bound to ").append(product.text());
      problems.push_back(idle_problem(subscription, cause, "Add the product under the strategy's `bind` in the profile"));
    } else if (resembles_a_strategy(source, strategies) || followed.signalled_without_subscribers.contains(product)) {
      if (const std::string cause = known_sources.typo_warning(source); !cause.empty())
        problems.push_back(idle_problem(subscription, cause, "If that is an outside source, let it send a flat signal"));
    }
  }
  return problems;
}

}  // namespace tally
