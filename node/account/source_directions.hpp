// The direction that each signal source last signalled in each product.
#pragma once

#include <map>

#include "actors/subscription/subscription.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

class SourceDirections {
 public:
  explicit SourceDirections(ShardReading& reading);

  // Returns the product and direction that the subscription should follow. If it has never traded and is subscribed to an
  // underlying, the product is the futures or option contract that its source holds.
  std::pair<ProductId, Direction> of(const Subscription::State& subscription) const;

 private:
  std::map<SignalSourceId, std::map<ProductId, Direction>> directions_;  // flat directions are omitted
};

// If `command` is an EnterLate for a subscription that is still on the underlying, returns the command that must first move it to
// the source's contract.
std::optional<ChangeSubscription> move_before_late_entry(const Message& command, const Journal& journal, Symbol account);

}  // namespace tally
