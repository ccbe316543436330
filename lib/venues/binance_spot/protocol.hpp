// Parsers for Binance spot responses and account events, and the plain values they produce. All functions are pure. Malformed
// input throws std::exception and is never repaired.
#pragma once

#include <boost/json/value.hpp>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "venues/binance_spot/wire.hpp"
#include "messages/orders.hpp"

namespace tally::binance_spot {

// Request weight used by this IP address in the current minute.
struct WeightUsed {
  std::int64_t used = 0, limit = 0;  // limit is 0 if not reported
};

// Response to one request. REST and the WebSocket API use the same codes.
struct Reply {
  std::uint64_t id = 0;
  unsigned status = 0;    // HTTP status, or 0 if there was no response
  std::int64_t code = 0;  // the venue's error code (negative) if the request was rejected
  std::string text;
  std::int64_t retry_at_ms = 0;  // earliest time to retry, or 0 if not reported
  std::optional<WeightUsed> weight;
  boost::json::value result;

  bool good() const { return status == 200; }
};

enum class SpotOrderStatus : std::uint8_t { open, filled, canceled, expired, rejected };

struct OrderSeen {
  std::string symbol;
  std::string name;         // original client order ID, also in cancel events
  std::int64_t number = 0;  // the venue's order ID
  SpotOrderStatus standing = SpotOrderStatus::open;
  std::string status;  // the venue's status string
  Side side = Side::buy;
  Quantity quantity, executed;  // executed: cumulative filled quantity
  Price limit;
  Time at;
};

struct TradeSeen {
  std::string symbol;
  std::int64_t id = 0;  // sequential per symbol, across all accounts
  std::int64_t order = 0;
  Side side = Side::buy;
  Quantity quantity;
  Price price;
  Money fee;
  std::string fee_asset;
  Time at;
};

struct OrderEvent {
  OrderSeen order;
  std::optional<TradeSeen> trade;
  std::string reason;  // why the order closed, if the venue reports it
};
// Balance change without a trade, such as a deposit or withdrawal.
struct TransferSeen {
  std::string asset;
  Money amount;
  Time at;
};
enum class Notice : std::uint8_t { other, ends_soon, events_end };  // ignored event, server shutdown, end of the event stream
using ParsedFrame = std::variant<Reply, OrderEvent, TransferSeen, Notice>;  // one parsed WebSocket message

ParsedFrame read_frame(std::string_view text);
Reply read_body(const HttpAnswer& answer, Time now);

OrderSeen read_order(const boost::json::value& from);  // parses the result of order.place, order.cancel or order.status
std::vector<OrderSeen> read_orders(const boost::json::value& from);
std::vector<TradeSeen> read_trades(const boost::json::value& from);
struct Balance {
  std::string asset;
  Money total;  // free and locked
};
std::vector<Balance> read_balances(const boost::json::value& from);

// The taker rate, from a symbol's commissions or from the account. It ignores the BNB discount, which stops when the BNB balance
// runs out.
std::optional<Ratio> read_fee_rate(const boost::json::value& from);

}  // namespace tally::binance_spot
