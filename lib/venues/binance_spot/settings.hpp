// What the adapter of Binance spot is told: cfg/brokers/binance.yaml, read by node/broker/read_binance_settings.hpp.
#pragma once

#include <boost/describe.hpp>
#include <string>
#include <vector>

#include "messages/ids.hpp"

namespace tally {

struct BinanceProduct {
  ProductId product;   // the profile's
  std::string symbol;  // the venue's: "BTCUSDT"; quoted in the account's currency
};
BOOST_DESCRIBE_STRUCT(BinanceProduct, (), (product, symbol))

// What the venue does where an order of ours would trade with another of the same account.
enum class SelfTrade : std::uint8_t { expire_taker, expire_maker, expire_both };
BOOST_DESCRIBE_ENUM(SelfTrade, expire_taker, expire_maker, expire_both)

struct BinanceHosts {
  std::string api_host;  // the WebSocket API's
  std::uint16_t api_port = 443;
  std::string rest_host;  // where to ask while the WebSocket API is away
  std::uint16_t rest_port = 443;
  std::string ca_file;  // PEM; empty: the system's
};
BOOST_DESCRIBE_STRUCT(BinanceHosts, (), (api_host, api_port, rest_host, rest_port, ca_file))

struct BinanceRules {
  std::int64_t recv_window_ms = 5'000;     // the venue refuses what reaches it later than this after it was written
  std::int64_t answer_within_ms = 5'000;   // else the answer counts as lost, and the venue is asked
  std::int64_t believe_after_ms = 60'000;  // after the window: only then "no such order" is true of one in doubt
  std::int64_t look_every_ms = 60'000;     // at each order that works: an event may have been lost
  std::int64_t ask_within_ms = 60'000;     // for a whole answer about the account; else it is incomplete
  std::int64_t instruments_every_ms = 86'400'000;
  std::int64_t weight_per_minute = 3'000;           // of the venue's 6000 an address: the rest is for others behind it
  std::int64_t backoff_ms = 500;                    // before connecting again, doubled each time ...
  std::int64_t backoff_ms_max = 30'000;             // ... up to this
  std::int64_t connect_within_ms = 10'000;          // until account events come
  std::int64_t ping_after_ms = 15'000;              // of silence
  std::int64_t pong_within_ms = 10'000;             // else the connection is given up
  std::int64_t connection_age_ms_max = 85'800'000;  // 23 h 50 min: then the next one takes over
};
BOOST_DESCRIBE_STRUCT(BinanceRules, (),
                      (recv_window_ms, answer_within_ms, believe_after_ms, look_every_ms, ask_within_ms, instruments_every_ms,
                       weight_per_minute, backoff_ms, backoff_ms_max, connect_within_ms, ping_after_ms, pong_within_ms,
                       connection_age_ms_max))

struct BinanceSettings {
  std::string currency;  // the account's, as the venue calls it: "USDT"
  std::string key_file;  // node/broker/read_binance_key.hpp says what is in it
  SelfTrade self_trade = SelfTrade::expire_taker;
  BinanceHosts hosts;
  std::vector<BinanceProduct> products;
  BinanceRules rules;
};
BOOST_DESCRIBE_STRUCT(BinanceSettings, (), (currency, key_file, self_trade, hosts, products, rules))

}  // namespace tally
