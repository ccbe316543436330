// The direction that each signal source last signalled in each product.
#pragma once

#include <map>

#include "actors/subscription/subscription.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

class SourceDirections {
 public:
  explicit SourceDirections(ShardReading& reading);

  // If the subscription is still on the underlying of a contract role, the product is the contract that its source holds.
  std::pair<ProductId, Direction> of(const Subscription::State& subscription) const;

 private:
  std::map<SignalSourceId, std::map<ProductId, Direction>> directions_;  // without flat ones
};

// The move from the underlying to the source's contract that has to precede this command, if it is such a late entry.
std::optional<ChangeSubscription> move_before_late_entry(const Message& command, const Journal& journal, Symbol account);

}  // namespace tally
