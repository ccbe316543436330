// Settings of the Binance spot adapter. See cfg/brokers/binance.yaml, which node/broker/read_binance_settings.hpp parses.
#pragma once

#include <boost/describe.hpp>
#include <string>
#include <vector>

#include "messages/ids.hpp"

namespace tally {

struct BinanceProduct {
  ProductId product;   // as named in the profile
  std::string symbol;  // such as "BTCUSDT". It must be quoted in the account currency
};
BOOST_DESCRIBE_STRUCT(BinanceProduct, (), (product, symbol))

// Binance's self-trade prevention mode.
enum class SelfTrade : std::uint8_t { expire_taker, expire_maker, expire_both };
BOOST_DESCRIBE_ENUM(SelfTrade, expire_taker, expire_maker, expire_both)

struct BinanceHosts {
  std::string api_host;  // host of the WebSocket API
  std::uint16_t api_port = 443;
  std::string rest_host;  // used while the WebSocket API is disconnected
  std::uint16_t rest_port = 443;
  std::string ca_file;  // PEM file, or empty for the system's certificates
};
BOOST_DESCRIBE_STRUCT(BinanceHosts, (), (api_host, api_port, rest_host, rest_port, ca_file))

struct BinanceRules {
  std::int64_t recv_window_ms = 5'000;     // the venue rejects a request that is older than this on arrival
  std::int64_t answer_within_ms = 5'000;   // response timeout, after which the order's status is queried
  std::int64_t believe_after_ms = 60'000;  // grace period after recv_window_ms before "order not found" is trusted
  std::int64_t look_every_ms = 60'000;     // status polling interval for open orders, in case an event was lost
  std::int64_t ask_within_ms = 60'000;     // time limit for reading the account state, after which it is reported as incomplete
  std::int64_t instruments_every_ms = 86'400'000;
  std::int64_t weight_per_minute = 3'000;           // our share of the 6,000 per IP address, leaving room for other clients
  std::int64_t backoff_ms = 500;                    // first reconnect delay, doubled after each failure
  std::int64_t backoff_ms_max = 30'000;             // longest reconnect delay
  std::int64_t connect_within_ms = 10'000;          // time limit to connect and subscribe to account events
  std::int64_t ping_after_ms = 15'000;              // idle time before a ping is sent
  std::int64_t pong_within_ms = 10'000;             // the connection is closed if no pong arrives in this time
  std::int64_t connection_age_ms_max = 85'800'000;  // 23 h 50 min, after which the connection is replaced
};
BOOST_DESCRIBE_STRUCT(BinanceRules, (),
                      (recv_window_ms, answer_within_ms, believe_after_ms, look_every_ms, ask_within_ms, instruments_every_ms,
                       weight_per_minute, backoff_ms, backoff_ms_max, connect_within_ms, ping_after_ms, pong_within_ms,
                       connection_age_ms_max))

struct BinanceSettings {
  std::string currency;  // the account currency, as a Binance asset such as "USDT"
  std::string key_file;  // its format is described in node/broker/read_binance_key.hpp
  SelfTrade self_trade = SelfTrade::expire_taker;
  BinanceHosts hosts;
  std::vector<BinanceProduct> products;
  BinanceRules rules;
};
BOOST_DESCRIBE_STRUCT(BinanceSettings, (), (currency, key_file, self_trade, hosts, products, rules))

}  // namespace tally
