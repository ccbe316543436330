// The table of all random steps of the account simulation, and the random choices that they share.
#include "tests/system/account_simulation/generators.hpp"

#include "tests/system/account_simulation/plan_generators.hpp"
#include "tests/system/account_simulation/stop_generators.hpp"

namespace tally::account_simulation {

const std::vector<Generator>& generators() {
  static const std::vector<Generator> all = [] {
    std::vector<Generator> rows;
    for (const auto section : {investor_generators, trading_generators, operator_generators, broker_generators, entry_generators,
                               placement_generators, plan_generators, stop_generators})
      for (Generator& generator : section()) rows.push_back(std::move(generator));
    return rows;
  }();
  return all;
}

Money some_amount(Random& random, std::int64_t most) { return fraction_of(one_cent, 100 + random.below(100 * most), 1); }

SubscriptionId some_subscription(const World& world, Random& random) {
  const auto& all = world.oracle().subscriptions();
  // Drawing a name first keeps the choice stable when shrinking removes other subscriptions.
  const SubscriptionId drawn = random.one_of(universe().subscriptions);
  if (world.scenario().plans && !all.empty() && random.chance(50))
    return std::next(all.begin(), random.below(std::ssize(all)))->first;
  if (all.empty() || all.contains(drawn)) return drawn;
  return std::next(all.begin(), drawn.text().back() % static_cast<std::ptrdiff_t>(all.size()))->first;
}

ProductId some_product(const World& world, Random& random) {
  const auto found = world.oracle().subscriptions().find(some_subscription(world, random));
  const ProductId any = random.one_of(universe().products).product;
  return random.chance(10) || found == world.oracle().subscriptions().end() ? any : found->second.product;
}

}  // namespace tally::account_simulation
