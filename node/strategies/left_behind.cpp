// Warns about orphaned positions. Their strategy was removed from the profile, so no signal will close them.
#include "node/strategies/left_behind.hpp"

#include "actors/subscription/subscription.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

std::vector<std::string> left_behind(const Journal& journal, Symbol account, std::set<SignalSourceId> former,
                                     const std::vector<SignalSourceId>& current) {
  for (const SignalSourceId strategy : current) former.erase(strategy);
  std::vector<std::string> lines;
  if (former.empty()) return lines;
  ShardReading(journal, account).for_each<Subscription>([&](Symbol key, const Subscription::State& state) {
    if (state.position == Quantity{} || !former.contains(state.source)) return;
    const std::string strategy(state.source.text());
    lines.push_back("strategy '" + strategy + "' is no longer in the profile, but " + std::string(key.text()) + " still holds " +
                    state.position.text() + ' ' + std::string(state.product.text()) +
                    ". No signal will close this position. Restore the strategy, or run tally flatten --source " + strategy);
  });
  return lines;
}

}  // namespace tally
