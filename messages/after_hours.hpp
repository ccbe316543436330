// The timestamp that marks an after-hours or pre-market quote.
#pragma once

#include "messages/market.hpp"

namespace tally {

// It must differ from the offsets of one nanosecond that order other prices, such as those after a split.
inline constexpr std::int64_t after_hours_offset_ns = 777;

// A quote from outside the session is stamped just after the close. It can value a position and size an entry, but it triggers no
// stop, because one small trade can set it and no order could fill at it.
inline Time after_hours_stamp(const MarketClosure& closure) {
  return {(closure.closed_at.ns + ns_per_s - 1) / ns_per_s * ns_per_s + after_hours_offset_ns};
}
inline bool is_after_hours_stamp(Time at) { return at.ns % ns_per_s == after_hours_offset_ns; }

}  // namespace tally
