// Outcome of a failed order placement, classified from the venue's response. Pure.
//
//   refused        the venue rejected the order
//   never_arrived  the order did not reach the matching engine and never will
//   in_doubt       the outcome is unknown: the adapter queries the venue and never resends the order
#pragma once

#include <string_view>

#include "messages/order_cause.hpp"
#include "venues/binance_spot/protocol.hpp"

namespace tally::binance_spot {

enum class PlacementResult : std::uint8_t { refused, never_arrived, in_doubt };

// Binance error codes.
constexpr std::int64_t outside_recv_window = -1021, symbol_filter_violated = -1013, no_such_order = -2013, archived_order = -2026,
                       unknown_symbol = -1121, too_many_orders = -1015;

// Classifies an error response. Anything that is not a known rejection is in doubt.
inline PlacementResult classify_placement_error(const Reply& reply) {
  if (reply.status == 0 || reply.status >= 500) return PlacementResult::in_doubt;
  switch (reply.code) {
    case symbol_filter_violated:
    case outside_recv_window:
      return PlacementResult::never_arrived;
    case too_many_orders:
    case -1022:  // invalid signature
    case -2014:  // invalid API key
    case -2015:
      return PlacementResult::refused;
    case -2010:  // a duplicate ID may mean that our order is already open
      return reply.text.find("Duplicate order") == std::string::npos ? PlacementResult::refused : PlacementResult::in_doubt;
    default:
      return reply.code <= -1100 && reply.code > -1200 ? PlacementResult::refused : PlacementResult::in_doubt;
  }
}

// Binance has one code for all rejections by its matching engine, and tells them apart by fixed messages.
inline OrderCause cause_of(const Reply& reply) {
  if (reply.code == too_many_orders) return OrderCause::rate_limited;
  if (reply.code == outside_recv_window) return OrderCause::broker_unavailable;
  if (reply.code == -2010 && reply.text.starts_with("Account has insufficient balance")) return OrderCause::insufficient_funds;
  if (reply.text.starts_with("Market is closed")) return OrderCause::market_closed;
  return OrderCause::other;
}

}  // namespace tally::binance_spot
