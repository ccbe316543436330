// What the adapter for FIX 4.4 is told. node/broker/read_fix_settings.hpp reads it; cfg/brokers/fix.yaml explains each key.
#pragma once

#include <boost/describe.hpp>
#include <optional>
#include <string>
#include <vector>

#include "messages/ids.hpp"

namespace tally {

// One session with the broker.
struct FixLineSettings {
  std::string host;  // "127.0.0.1" where stunnel4 stands in front
  std::int64_t port = 0;
  std::string sender;               // SenderCompID
  std::string target;               // TargetCompID
  std::string username;             // empty: none
  std::string password_file;        // its first line; readable by its owner alone. Empty: none
  std::vector<std::string> fields;  // "TAG=VALUE": the header's in every message, others in the logon
  std::int64_t heartbeat_s = 30;
  std::int64_t reconnect_s = 10;
  std::string start_time;  // UTC, "21:05:00"
  std::string end_time;    // another than start_time
  std::string start_day;   // "sunday"; empty: every day
  std::string end_day;
  bool reset_on_logon = false;  // the broker accepts 141=Y, so a directory without sequence numbers can log on
};
BOOST_DESCRIBE_STRUCT(FixLineSettings, (),
                      (host, port, sender, target, username, password_file, fields, heartbeat_s, reconnect_s, start_time,
                       end_time, start_day, end_day))

struct FixProductFields {
  ProductId product;
  std::vector<std::string> fields;  // "167=FUT": of the instrument, beside its symbol
};
BOOST_DESCRIBE_STRUCT(FixProductFields, (), (product, fields))

// What bars are built of: trades, or the middles between bid and offer, which have no volume.
enum class FixBarsFrom : std::uint8_t { trades, quotes };
BOOST_DESCRIBE_ENUM(FixBarsFrom, trades, quotes)

struct FixSettings {
  FixLineSettings orders;
  std::optional<FixLineSettings> drop_copy;    // a second session that only listens
  std::optional<FixLineSettings> market_data;  // a third, for prices
  std::int64_t bar_s = 60;                     // length of the bars that are built of them
  FixBarsFrom bars_from = FixBarsFrom::trades;
  std::string account;                     // as the broker calls it (tag 1); empty: not sent
  std::string currency;                    // of the account: fees in another are told as such
  std::vector<std::string> order_fields;   // "21=1": in every order and change
  std::vector<FixProductFields> products;  // those that need more than their symbol
  bool daily_execution_ids = false;        // the broker's ExecIDs begin anew each day
  bool trade_capture = false;              // it tells missed trades on request (AD)
  std::int64_t answer_ms = 5'000;          // how long an answer to a question may take
  bool position_reports = true;            // request the broker's positions (AN) for each reconciliation
  bool mark_short_sales = true;            // send a short sale of a stock with side 5
  std::int64_t grace_ms = 60'000;          // after its deadline, an order that the broker does not know may still appear
};
BOOST_DESCRIBE_STRUCT(FixSettings, (),
                      (orders, drop_copy, market_data, bar_s, bars_from, account, currency, order_fields, products,
                       daily_execution_ids, trade_capture, answer_ms, position_reports, mark_short_sales, grace_ms))

// What an order's messages name a product by.
struct FixSymbol {
  ProductId product;
  std::string symbol;  // 55
};

}  // namespace tally
