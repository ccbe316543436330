// The temporary obstacles to opening a position, after which the entry is retried. Every other denial or rejection is final.
#pragma once

#include <string_view>

#include "messages/codes.hpp"
#include "messages/message.hpp"
#include "messages/order_obstacle.hpp"

namespace tally {

struct EntryObstacle {
  // The event that causes a retry before the back-off has passed.
  enum class Awaits : std::uint8_t { nothing, price, reconciliation };

  Code code;
  Awaits awaits;
  std::int64_t delay_max_s;  // upper limit of the back-off
  std::string_view text;

  // The delay doubles from one second with each earlier attempt that failed for this obstacle.
  std::int64_t delay_ns(std::uint32_t failures) const;
};

// Returns the product for which the host must record a QuoteCaptured with this input. EnterLate names no product, so the host
// must capture all quotes for it.
std::optional<ProductId> product_to_quote(const Message& input);
inline bool needs_new_quote(const EntryDeferred& deferred) {
  return deferred.obstacle == Code::QUOTE_MISSING || deferred.obstacle == Code::INSUFFICIENT_FUNDS;
}

// Whether the obstacle usually ends within seconds.
constexpr bool is_brief_obstacle(std::string_view code) {
  return code == order_obstacle::broker_unavailable || code == order_obstacle::rate_limited ||
         code == order_obstacle::not_at_venue;
}

// An exit that meets a brief obstacle is retried on the same timer as entries. It never expires, and its deferral has no signal.
inline bool is_for_exit(const EntryDeferred& deferred) { return deferred.signal.empty(); }

// The obstacle behind a denial, a rejection or a returned intent. Null if the refusal is final.
const EntryObstacle* temporary_obstacle(const RuleId& rule, std::string_view reason = {}, OrderCause cause = {});

}  // namespace tally
