// What Binance spot says: answers, account events, and what they hold, as plain values. Pure. What cannot be read throws
// std::exception; nothing is repaired.
#pragma once

#include <boost/json/value.hpp>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "venues/binance_spot/wire.hpp"
#include "messages/orders.hpp"

namespace tally::binance_spot {

// Of an address, in this minute.
struct WeightUsed {
  std::int64_t used = 0, limit = 0;  // limit 0: not said
};

// To one request. REST and the WebSocket API use the same codes.
struct Reply {
  std::uint64_t id = 0;
  unsigned status = 0;    // as HTTP has it; 0: no answer came
  std::int64_t code = 0;  // the venue's, below zero, where it refuses
  std::string text;
  std::int64_t retry_at_ms = 0;  // not before; 0: not said
  std::optional<WeightUsed> weight;
  boost::json::value result;

  bool good() const { return status == 200; }
};

enum class Standing : std::uint8_t { works, filled, canceled, expired, rejected };

struct OrderSeen {
  std::string symbol;
  std::string name;         // as it was placed under, on a cancel's event, too
  std::int64_t number = 0;  // the venue's
  Standing standing = Standing::works;
  std::string status;  // the venue's word
  Side side = Side::buy;
  Quantity quantity, executed;  // executed: what the venue adds up
  Price limit;
  Time at;
};

struct TradeSeen {
  std::string symbol;
  std::int64_t id = 0;  // one more for each trade of the symbol, of anybody's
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
  std::string reason;  // why it ended, where the venue says it
};
// Money or coins came or went without a trade.
struct TransferSeen {
  std::string asset;
  Money amount;
  Time at;
};
enum class Notice : std::uint8_t { other, ends_soon, events_end };
using Word = std::variant<Reply, OrderEvent, TransferSeen, Notice>;

Word read_frame(std::string_view text);
Reply read_body(const HttpAnswer& answer, Time now);

OrderSeen read_order(const boost::json::value& from);  // of order.place, order.cancel, order.status
std::vector<OrderSeen> read_orders(const boost::json::value& from);
std::vector<TradeSeen> read_trades(const boost::json::value& from);
struct Balance {
  std::string asset;
  Money total;  // free and locked
};
std::vector<Balance> read_balances(const boost::json::value& from);

}  // namespace tally::binance_spot
