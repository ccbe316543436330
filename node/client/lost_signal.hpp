// The trade that a signal would have made for each of its followers, at the time of a lost order.
#pragma once

#include "actors/rules/trading_costs.hpp"
#include "node/client/lost_order.hpp"

namespace tally::restoring {

inline constexpr Ratio tightest_stop = per_mille(1);

// A subscription to the source and the product of an order.
struct SourceFollower {
  InvestorId investor;
  SubscriptionId subscription;
  SubscriptionTerms terms;
  Money capital;           // that sizes its entry
  Money capital_max;       // that a deposit could have given it
  std::int64_t exits = 0;  // the lots that it holds against the order's direction
  std::int64_t kept = 0;   // and those in that direction
  PlanId plan{};           // empty if it belongs to none
  bool is_capital_estimated = false;
};
using SourceFollowers = std::vector<SourceFollower>;

std::int64_t sum_over(const SourceFollowers& followers, std::int64_t SourceFollower::*lots);

// The subscriptions that were active or had a position, or may have been active.
SourceFollowers followers_of(const LostOrder& order, SignalSourceId source);

// The value of the position that an entry gets, before it is rounded to lots.
Money entry_value(const LostOrder& order, SubscriptionTerms terms, Money capital, Ratio stop_ratio);
// The lots of the followers' exits and entries together.
std::int64_t lots_of_signal(const LostOrder& order, const SourceFollowers& followers, Ratio stop_ratio);

// The lost signal's stop ratio is known only if the source has kept its direction since.
std::pair<Ratio, Ratio> possible_stop_ratios(const LostOrder& order, SignalSourceId source);
// The possible stop ratio at which the signal's trade comes closest to the decision.
Ratio closest_stop_ratio(const LostOrder& order, const SourceFollowers& followers, SignalSourceId source);

struct PastSource {
  SourceDirection open;
  bool is_estimate = false;  // its stop ratio follows from the size of a lost entry, or is unknown
};

// The signals of the order's time may be lost, and the source may have turned since. So the holders' positions give its
// direction.
PastSource past_source(const LostOrder& order, const std::vector<PlannedHolder>& holders, SignalSourceId source,
                       ProductId product);

}  // namespace tally::restoring
