// How long an account knows again what it was told: a key, a trade, a fact. By event time, and within each memory's own bound.
//
// Whoever tells accounts what a provider says must know it longer, so that nothing is news twice, and may repeat it only while
// accounts are sure to know it. A day lies between, for clocks that differ and for what was long under way.
#pragma once

#include <algorithm>

#include "messages/ids.hpp"

namespace tally {

inline constexpr std::int64_t dedupe_window_ns = 7 * ns_per_day;
inline constexpr std::int64_t teller_knows_ns = dedupe_window_ns + ns_per_day;
inline constexpr std::int64_t teller_repeats_ns = dedupe_window_ns - ns_per_day;

// The profile's dedupe.ttlDays replaces the default window for signal keys, and can widen it for executions.
inline constexpr std::int64_t dedupe_ttl_days_max = 365;
constexpr std::int64_t dedupe_ttl_ns(std::int64_t days) {
  return std::clamp<std::int64_t>(days, 1, dedupe_ttl_days_max) * ns_per_day;
}

}  // namespace tally
