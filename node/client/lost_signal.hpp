// The trade that a signal would have made for each of its followers, at the time of a lost order.
#pragma once

#include "node/client/lost_order.hpp"

namespace tally::restoring {

// A subscription in the product of an order.
struct SourceFollower {
  SubscriptionId subscription;
  SignalSourceId source;
  SubscriptionTerms terms;
  Money capital;           // that sizes its entry
  Money rebalanced;        // the same, if a lost rebalance had come before
  std::int64_t exits = 0;  // the lots that it holds against the order's direction
  std::int64_t kept = 0;   // and those in that direction
  bool is_in_plan = false;
  bool has_undated_change = false;  // it was changed after the restore, so its terms at the order's time are unknown
};
using SourceFollowers = std::vector<SourceFollower>;

std::int64_t sum_over(const SourceFollowers& followers, std::int64_t SourceFollower::*lots);

// The subscriptions that were active or had a position, or may have been active.
SourceFollowers followers_of(const LostOrder& order, SignalSourceId source);

struct EntryEstimate : Estimate {
  Ratio stop_ratio{};          // the possible one that fits the order best
  bool is_size_known = false;  // no other is possible
};

// A signal closes the opposite positions, and sizes each new one by its subscription's own capital and terms.
EntryEstimate estimate_entry(const LostOrder& order, SourceFollowers followers);

// The signals of the order's time may be lost, and the source may have turned since. So the followers' positions give its
// direction, which is zero if they were flat.
SourceDirection past_source(const LostOrder& order, SignalSourceId source, ProductId product);

}  // namespace tally::restoring
