// The documented Binance spot protocol as bytes and messages: what a combined stream says, what the REST snapshot says, which
// streams are asked for. Pure.
//
//   wss  /stream?streams=btcusdt@trade/btcusdt@bookTicker/btcusdt@depth@100ms/btcusdt@kline_1m
//   GET  /api/v3/depth?symbol=BTCUSDT&limit=1000
//   GET  /api/v3/klines?symbol=BTCUSDT&interval=1m&startTime=...&endTime=...&limit=1000     of a gap
//   GET  /api/v3/trades?symbol=BTCUSDT&limit=1000
//
// Prices and quantities are read as exact decimals of 1e-9; what does not fit makes the message unreadable. Nothing is repaired.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "messages/market_data.hpp"

namespace tally::binance {

// One product and which of its streams are wanted.
struct ProductStreams {
  ProductId product;       // ours
  std::string symbol;      // the venue's, upper case: "BTCUSDT"
  bool trades = true;
  bool quotes = true;      // best bid and ask
  bool depth = true;       // updates every 100 ms
  std::string bars;        // an interval of the venue's, "1m", "1h"; empty: none
};
BOOST_DESCRIBE_STRUCT(ProductStreams, (), (product, symbol, trades, quotes, depth, bars))

constexpr std::size_t streams_max = 1'024;  // of one connection, says the venue
bool is_interval(std::string_view bars);     // of its bars

// Of all products, as the venue counts them.
std::size_t stream_count(std::span<const ProductStreams> products);
std::string stream_target(std::span<const ProductStreams> products);
std::string snapshot_target(const ProductStreams& product, unsigned levels);
// The bars that opened at `from` or later, and before `until`: at most 1000, the first ones.
std::string bars_target(const ProductStreams& product, Time from, Time until);
std::string trades_target(const ProductStreams& product);  // the newest 1000

using Content = std::variant<TradeTick, QuoteTick, DepthUpdate, MarketBar>;

struct Said {
  std::size_t product = 0;  // index in the products asked for
  Content content;
};
// Why there is nothing.
enum class Nothing : std::uint8_t {
  answer,      // to a request of ours
  unknown,     // a product or stream that was not asked for
  unreadable,  // of a stream that was asked for, and no such message: that product's loss alone
  shutdown,    // the venue will end the connection soon
  malformed,   // text that is none of the protocol's
};

// One text frame, received at `now`.
using Frame = std::variant<Said, Nothing>;
Frame parse_stream(std::string_view text, std::span<const ProductStreams> products, VenueId venue, Time now);
// The body of a snapshot's answer; nothing where it is malformed.
std::optional<DepthSnapshot> parse_snapshot(std::string_view text, const ProductStreams& product, VenueId venue, Time now);
// All of them final: who asks knows that they are over.
std::optional<std::vector<MarketBar>> parse_bars(std::string_view text, const ProductStreams& product, VenueId venue, Time now);
std::optional<std::vector<TradeTick>> parse_trades(std::string_view text, const ProductStreams& product, VenueId venue, Time now);

}  // namespace tally::binance
