// Settings of the FIX 4.4 adapter. node/broker/read_fix_settings.hpp parses them, and cfg/brokers/fix.yaml explains each key.
#pragma once

#include <boost/describe.hpp>
#include <optional>
#include <string>
#include <vector>

#include "messages/ids.hpp"

namespace tally {

// One session with the broker.
struct FixLineSettings {
  std::string host;  // "127.0.0.1" if a local stunnel4 provides TLS
  std::int64_t port = 0;
  std::string sender;               // SenderCompID
  std::string target;               // TargetCompID
  std::string username;             // optional
  std::string password_file;        // optional. The password is its first line, and only its owner may have access
  std::vector<std::string> fields;  // extra "TAG=VALUE" fields. Header fields go in every message, others in the Logon
  std::int64_t heartbeat_s = 30;
  std::int64_t reconnect_s = 10;
  std::string start_time;  // UTC, "21:05:00"
  std::string end_time;    // must differ from start_time
  std::string start_day;   // "sunday"; empty: every day
  std::string end_day;
  bool reset_on_logon = false;  // the broker accepts 141=Y, so a directory without sequence numbers can log on
};
BOOST_DESCRIBE_STRUCT(FixLineSettings, (),
                      (host, port, sender, target, username, password_file, fields, heartbeat_s, reconnect_s, start_time,
                       end_time, start_day, end_day))

struct FixProductFields {
  ProductId product;
  std::vector<std::string> fields;  // instrument fields sent with the symbol, such as "167=FUT"
};
BOOST_DESCRIBE_STRUCT(FixProductFields, (), (product, fields))

// The source of bars: trades, or mid prices. Bars from mid prices have no volume.
enum class FixBarsFrom : std::uint8_t { trades, quotes };
BOOST_DESCRIBE_ENUM(FixBarsFrom, trades, quotes)

struct FixSettings {
  FixLineSettings orders;
  std::optional<FixLineSettings> drop_copy;    // a receive-only session for copies of execution reports
  std::optional<FixLineSettings> market_data;  // a session for prices
  std::int64_t bar_s = 60;                     // interval of the bars built from market data
  FixBarsFrom bars_from = FixBarsFrom::trades;
  std::string account;                     // Account (1). Not sent if empty
  std::string currency;                    // the account currency. Fees in other currencies are reported separately
  std::vector<std::string> order_fields;   // added to every order and amendment, such as "21=1"
  std::vector<FixProductFields> products;  // products that the symbol alone does not identify
  bool daily_execution_ids = false;        // the broker's ExecIDs restart each day
  bool trade_capture = false;              // missed fills can be fetched with TradeCaptureReportRequest (AD)
  std::int64_t answer_ms = 5'000;          // response timeout for queries
  bool position_reports = true;            // request the broker's positions (AN) for each reconciliation
  bool mark_short_sales = true;            // send a short sale of a stock with side 5
  std::int64_t grace_ms = 60'000;          // how long after its send deadline an unknown order may still appear at the broker
};
BOOST_DESCRIBE_STRUCT(FixSettings, (),
                      (orders, drop_copy, market_data, bar_s, bars_from, account, currency, order_fields, products,
                       daily_execution_ids, trade_capture, answer_ms, position_reports, mark_short_sales, grace_ms))

// Maps a product to the broker's symbol.
struct FixSymbol {
  ProductId product;
  std::string symbol;  // Symbol (55)
};

}  // namespace tally
