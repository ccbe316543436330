// The temporary obstacles to an entry. Every other denial or rejection is final.
#pragma once

#include <string_view>

#include "messages/message.hpp"
#include "messages/order_obstacle.hpp"

namespace tally {

struct EntryObstacle {
  // The event that causes a retry before the back-off has passed.
  enum class Awaits : std::uint8_t { nothing, price, reconciliation };

  std::string_view code;
  Awaits awaits;
  std::int64_t delay_max_s;  // of the back-off
  std::string_view text;

  // The delay doubles from one second with each earlier attempt that failed for this obstacle.
  std::int64_t delay_ns(std::uint32_t failures) const;
};

// A retry was due while the subscription had an open exit, conversion or withdrawal.
inline constexpr std::string_view exit_open_code = "EXIT_OPEN";

// The broker cancelled the entry's order for a stock split.
inline constexpr std::string_view split_code = "STOCK_SPLIT";
// The rule of an intent whose order was cancelled. It is no obstacle.
inline constexpr std::string_view order_cancelled_code = "ORDER_CANCELED";

// The entry needs nearly all of the cash, and waits for the quote that caps it.
inline constexpr std::string_view quote_missing_code = "QUOTE_MISSING";

// For hosts: the product whose QuoteCaptured this input needs. EnterLate names no product, so it needs them all.
std::optional<ProductId> product_to_quote(const Message& input);
inline bool needs_new_quote(const EntryDeferred& deferred) {
  return deferred.obstacle.text() == quote_missing_code || deferred.obstacle.text() == order_obstacle::insufficient_funds;
}

// These usually end within seconds.
constexpr bool is_brief_obstacle(std::string_view code) {
  return code == order_obstacle::broker_unavailable || code == order_obstacle::rate_limited ||
         code == order_obstacle::not_at_venue;
}

// An exit that meets such an obstacle shares the entries' timer. It never expires, and its deferral names no signal.
inline bool is_for_exit(const EntryDeferred& deferred) { return deferred.signal.empty(); }

// The obstacle behind a denial, a rejection or a returned intent. Null if the refusal is final.
const EntryObstacle* temporary_obstacle(const RuleId& rule, std::string_view reason = {}, OrderCause cause = {});

}  // namespace tally
