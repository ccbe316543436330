// Order types, time in force, and the order settings for a subscription's entries.
#pragma once

#include <boost/describe.hpp>
#include <cstdint>

namespace tally {

enum class Side : std::uint8_t { buy, sell };
BOOST_DESCRIBE_ENUM(Side, buy, sell)

// A stop becomes a market order, a stop_limit a limit order, once the market trades at its stop price or beyond.
enum class OrderType : std::uint8_t { market, limit, stop, stop_limit };
BOOST_DESCRIBE_ENUM(OrderType, market, limit, stop, stop_limit)
constexpr bool has_limit(OrderType type) { return type == OrderType::limit || type == OrderType::stop_limit; }
constexpr bool has_stop(OrderType type) { return type == OrderType::stop || type == OrderType::stop_limit; }

// GTC, DAY, IOC and FOK.
enum class TimeInForce : std::uint8_t { until_cancelled, day, immediate, whole_or_none };
BOOST_DESCRIBE_ENUM(TimeInForce, until_cancelled, day, immediate, whole_or_none)

// The order settings for a subscription's entries. Ticks are offsets from the mark, and positive means a worse price.
//   market      executes immediately
//   limit       the limit price is `ticks` from the mark
//   stop        triggers when the price has moved `ticks` in the signal's direction
//   stop_limit  triggers like a stop, with the limit price `limit_ticks` beyond the stop price
// After the timeout `patience_ms`, any remainder becomes a market order, or is cancelled if `gives_up` is set.
struct EntryTerms {
  OrderType type = OrderType::market;
  std::int64_t ticks = 0;
  std::int64_t limit_ticks = 0;
  std::int64_t patience_ms = 0;  // > 0 unless `type` is market
  bool gives_up = false;
  TimeInForce time_in_force = TimeInForce::until_cancelled;  // at the venue
  bool operator==(const EntryTerms&) const = default;
};
BOOST_DESCRIBE_STRUCT(EntryTerms, (), (type, ticks, limit_ticks, patience_ms, gives_up, time_in_force))

}  // namespace tally
