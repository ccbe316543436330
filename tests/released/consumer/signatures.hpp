// Calls with the released signatures of functions whose parameters have changed since. This file only has to compile.
#pragma once

#include "actors/subscription/wishes.hpp"
#include "node/cluster/fitness.hpp"
#include "node/account/feeds/feed_outlet.hpp"

namespace tally::released {

inline Outcome show(FeedOutlet& outlet, const BarObserved& bar) { return outlet.show(bar, 1); }

inline void decide(const wishes::State& state, const Moment& moment, wishes::Outlet& out) {
  wishes::emit_entry(state, IntentCreated{}, wishes::Sized{}, out);
  wishes::after_intent(state, RuleId("ANY"), moment, out);
}

inline std::string objections(const RocksDbJournal& journal, const PeerClocks& clocks, NodeCalls& calls, consensus::NodeId peer) {
  const Fitness fitness(journal, clocks, calls);
  return fitness.unfit() + fitness.declines() + fitness.declines(peer);
}

}  // namespace tally::released
