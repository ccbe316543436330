// The invariants of protective stops that hold at every moment. Those that need time to pass are checked by finish_stops().
#pragma once

#include "tests/system/account_simulation/history_log.hpp"
#include "tests/system/account_simulation/oracle.hpp"
#include "tests/system/account_simulation/simulated_node.hpp"

namespace tally::account_simulation {

// Identifies the stop that the positions of one source share.
struct StopKey {
  ProductId product;
  SignalSourceId source;
  int direction = 0;  // of the protected positions
  auto operator<=>(const StopKey&) const = default;
};

class StopChecks {
 public:
  StopChecks(const Oracle& oracle, HistoryLog& log) : oracle_(oracle), log_(log) {}

  // Call after the oracle has booked the event.
  void on_event(const Message& event);
  // Call between inputs, while no entity is stopped.
  void check_between_inputs(SimulatedNode& node) const;

  // How often the node has triggered the stop without a fill at the broker.
  std::size_t local_triggers(const StopKey& stop) const { return local_triggers_.count(stop); }

 private:
  void track_orders(const Message& event);
  void track_restatements(const Message& event);
  void check_trades(const BatchId& batch, const std::vector<SplitRow>& rows) const;

  const Oracle& oracle_;
  HistoryLog& log_;
  std::map<BatchId, StopKey> orders_;
  std::set<BatchId> cancelled_;
  std::set<StopKey> distant_;  // the broker has rejected their last order as too far from the price
  std::multiset<StopKey> local_triggers_;
  std::set<IdempotencyKey> trigger_keys_;
  std::set<IntentId> exits_;  // the intents that follow from a trigger
  std::map<std::uint64_t, Quantity> drift_sizes_;
  std::map<SubscriptionId, Quantity> restated_;                         // the unsigned total of busted and assigned quantities
  std::map<std::pair<BatchId, SubscriptionId>, Quantity> moved_since_;  // by stop order
};

}  // namespace tally::account_simulation
