// The temporary obstacles to an entry. Every other denial or rejection is final.
#pragma once

#include <string_view>

#include "messages/pending_entries.hpp"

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

// An exit that meets such an obstacle shares the entries' timer. It never expires, and its deferral names no signal.
inline bool is_for_exit(const EntryDeferred& deferred) { return deferred.signal.empty(); }

// The obstacle behind the rule and the reason of a denial, a rejection or a returned intent. Null if the refusal is final.
const EntryObstacle* temporary_obstacle(const RuleId& rule, std::string_view reason = {});

}  // namespace tally
