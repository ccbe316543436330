// The age of a price in a market with opening hours. Only open time counts, so the last close stays valid until the market opens,
// but a close from before a missed session does not. An empty closure stands for a market that never closes.
#pragma once

#include <algorithm>

#include "messages/market.hpp"

namespace tally {

inline bool is_closed(const MarketClosure& closure, Time now) { return closure.closed_at <= now && now < closure.opens_at; }

// In nanoseconds.
inline std::int64_t open_time_between(Time from, Time to, const MarketClosure& closure) {
  const Time first = std::max(from, closure.closed_at), last = std::min(to, closure.opens_at);
  return (to - from) - (first < last ? last - first : 0);
}

}  // namespace tally
