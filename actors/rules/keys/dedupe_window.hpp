// The deduplication window: how long an account recognizes a repeated idempotency key, trade or corporate action. It is measured
// in event time, and each index also has its own size limit.
//
// A component that forwards broker reports to accounts (the "teller") must remember them for longer, so that it never treats a
// report as new twice. It may resend a report only while accounts are certain to recognize it. Both limits have a margin of one
// day for clock skew and delayed messages.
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
