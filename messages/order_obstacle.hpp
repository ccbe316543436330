// The temporary obstacles for which an order can end unfilled. Its remaining quantity then certainly cannot fill.
//
// A broker process starts the text of such a report with the obstacle's code. The events that follow keep their rules, and put
// them in front of that text, as in "VENUE_REJECTED: RATE_LIMITED: too many requests".
#pragma once

#include <string>
#include <string_view>

#include "messages/ids.hpp"

namespace tally::order_obstacle {

inline constexpr std::string_view broker_unavailable = "BROKER_UNAVAILABLE";
inline constexpr std::string_view rate_limited = "RATE_LIMITED";
inline constexpr std::string_view market_closed = "MARKET_CLOSED";
inline constexpr std::string_view not_at_venue = "NOT_AT_VENUE";

inline constexpr const char* accepted_order_missing = "the broker accepted the order but no longer lists it";

inline std::string text(std::string_view code, std::string_view detail) { return std::string(code).append(": ").append(detail); }

// The obstacle behind the rule and the reason of an OrderRejected or an IntentsReturned. Empty if the refusal is final.
inline RuleId of(const RuleId& rule, std::string_view reason) {
  std::string_view code = rule.text();
  while (code == "ORDER_REJECTED" || code == "ORDER_DENIED" || code == "ORDER_CANCELED" || code == "VENUE_REJECTED") {
    const std::size_t end = reason.find(": ");
    code = reason.substr(0, end);
    reason = end == std::string_view::npos ? std::string_view() : reason.substr(end + 2);
  }
  if (code == "SEND_REFUSED") return reason.find("DRY_RUN") == std::string_view::npos ? RuleId(broker_unavailable) : RuleId();
  if (code == "NOT_CONNECTED") return RuleId(broker_unavailable);
  if (code == "NOT_TRADING") return RuleId(market_closed);
  if (code == not_at_venue) return reason == accepted_order_missing ? RuleId() : RuleId(code);
  return code == broker_unavailable || code == rate_limited || code == market_closed ? RuleId(code) : RuleId();
}

}  // namespace tally::order_obstacle
