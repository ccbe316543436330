// Rate limiter for Binance request weight. It keeps requests within our share of the IP address's weight per minute and blocks
// them while the venue has imposed a pause. The limit on new orders pauses only new orders. Time is an input.
#pragma once

#include <algorithm>

#include "venues/binance_spot/protocol.hpp"

namespace tally::binance_spot {

class WeightLimiter {
 public:
  explicit WeightLimiter(std::int64_t weight_per_minute) : share_(weight_per_minute) {}

  bool paused(Time now) const { return now < paused_until_; }
  Time paused_until() const { return paused_until_; }
  bool orders_paused(Time now) const { return paused(now) || now < orders_paused_until_; }

  // Returns true and counts the weight if the request may be sent now.
  bool take(std::int64_t weight, Time now) {
    roll_window(now);
    if (paused(now) || (used_ > 0 && used_ + weight > share_)) return false;
    used_ += weight;
    return true;
  }

  // Updates the limiter from a response. Returns true if the response pauses all requests (HTTP 429 or 418).
  bool heard(const Reply& reply, Time now) {
    roll_window(now);
    if (reply.weight) {
      used_ = reply.weight->used;
      if (reply.weight->limit > 0) share_ = std::min(share_, reply.weight->limit);
    }
    if (reply.status != 429 && reply.status != 418) return false;
    constexpr std::int64_t too_many_orders = -1015, longest_ns = 4 * ns_per_day;  // the longest ban is three days
    const bool orders_only = reply.status == 429 && reply.code == too_many_orders;
    const std::int64_t default_pause_ns = (orders_only ? 10 : 60) * ns_per_s;  // the limit's shortest interval
    const Time retry_at = reply.retry_at_ms > 0 && reply.retry_at_ms < INT64_MAX / ns_per_ms ? Time{reply.retry_at_ms * ns_per_ms}
                                                                                             : now + default_pause_ns;
    Time& until = orders_only ? orders_paused_until_ : paused_until_;
    until = std::max(until, std::clamp(retry_at, now + ns_per_s, now + longest_ns));
    return !orders_only;
  }

 private:
  void roll_window(Time now) {  // the venue resets the weight at each full minute
    const std::int64_t minute = now.ns / (60 * ns_per_s);
    if (minute != minute_) used_ = 0;
    minute_ = minute;
  }

  std::int64_t share_;
  std::int64_t used_ = 0, minute_ = 0;
  Time paused_until_{INT64_MIN};
  Time orders_paused_until_{INT64_MIN};
};

}  // namespace tally::binance_spot
