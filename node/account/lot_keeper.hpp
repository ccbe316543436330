// The worker that gives the subscriptions the lots that they would have if each stock split had been booked on time.
//
// A subscription has no history, so it can apply a late split only to the lots that it still holds. This worker replays the whole
// journal in the effective order, and reports the lots that differ. An account without splits never starts it.
#pragma once

#include <atomic>

#include "actors/host/live/node.hpp"
#include "node/core/worker.hpp"

namespace tally {

// One message for each subscription whose lots differ from the replayed ones.
std::vector<LotsReplayed> replayed_lots(const Journal& journal, Symbol account);

class LotKeeper {
 public:
  // `node` and `journal` must live until stop().
  LotKeeper(Node& node, const Journal& journal, Symbol account) : node_(node), journal_(journal), account_(account) {}

  void take(const Entry& committed);
  // Call it once the node runs. It replays the journal, unless that has been done since the last split.
  void start(bool has_splits);
  void await_idle();
  void stop() { worker_.stop(); }

 private:
  void wake();
  void step();
  bool restate(const Journal& journal);

  Node& node_;
  const Journal& journal_;
  const Symbol account_;
  std::atomic<Offset> late_split_ = 0;  // the newest since the start
  std::atomic<bool> node_runs_ = false;
  std::atomic<bool> started_ = false;
  Worker worker_;
};

}  // namespace tally
