// The age of a price in a market with opening hours. Only open time counts, so the last close stays valid until the market opens,
// but a close from before a missed session does not. An empty closure stands for a market that never closes.
#pragma once

#include <algorithm>
#include <span>

#include "messages/after_hours.hpp"
#include "messages/market.hpp"

namespace tally {

inline bool is_closed(const MarketClosure& closure, Time now) { return closure.closed_at <= now && now < closure.opens_at; }

// Whether a price is of the present session. After a closure, nobody can trade at an earlier one, however little it has aged.
inline bool is_of_open_session(Time priced_at, const MarketClosure& closure, Time now) {
  return closure == MarketClosure{} || now < closure.closed_at || (closure.opens_at < priced_at && closure.opens_at <= now);
}

// Returns the nanoseconds between `from` and `to` during which the market was open.
inline std::int64_t open_time_between(Time from, Time to, const MarketClosure& closure) {
  const Time first = std::max(from, closure.closed_at), last = std::min(to, closure.opens_at);
  return (to - from) - (first < last ? last - first : 0);
}

// In the functions below, `closures` must be sorted by time and must not overlap.
inline std::int64_t open_time_between(Time from, Time to, std::span<const MarketClosure> closures) {
  std::int64_t open = to - from;
  for (const MarketClosure& closure : closures) open -= (to - from) - open_time_between(from, to, closure);
  return open;
}

// The time at which the market will have been open for `open_ns` since `from`.
inline Time time_after_open(Time from, std::int64_t open_ns, std::span<const MarketClosure> closures) {
  Time until = from + open_ns;
  for (const MarketClosure& closure : closures)
    if (closure.closed_at < until && from < closure.opens_at)
      until = until + (closure.opens_at - std::max(from, closure.closed_at));
  return until;
}

struct LastBar {
  Time closed_at{};
  std::int64_t length_ns = 0;  // 0: there has been no bar
};

// Whether another bar should have closed by `until`. `closures` may be incomplete, because none are recorded during an outage. A
// market with trading hours is therefore assumed open only just before a known close and after a known open.
inline bool is_bar_due(const LastBar& last, Time until, std::span<const MarketClosure> closures) {
  constexpr std::int64_t quiet_close_ns = 300 * ns_per_s;  // a thin market may have no trade in its last minutes
  if (last.length_ns <= 0 || until - last.closed_at < last.length_ns) return false;
  const Time due = until + -((until - last.closed_at) % last.length_ns);
  if (closures.empty() || closures.back().opens_at < due) return true;
  return std::ranges::any_of(closures, [&](const MarketClosure& closure) {
    return (last.closed_at + quiet_close_ns < closure.closed_at && closure.closed_at <= due) ||
           (last.closed_at <= closure.opens_at && closure.opens_at < due);
  });
}

}  // namespace tally
