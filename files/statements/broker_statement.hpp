// The content of a broker's statement or export, in one form for all brokers. docs/reference/broker-statements.md lists the
// formats.
//
// Symbols and currencies are the broker's own. Each list is in order of time. A row that changes money or a position and is not
// understood is an error or is listed in `unread`; it is never dropped silently.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "files/tables/table_options.hpp"
#include "market/lots/trade_book.hpp"
#include "messages/accounting.hpp"

namespace tally {

enum class TradeOrigin : std::uint8_t {
  execution,
  fact,      // an expiry, an exercise, its delivery or a cash offer
  transfer,  // from or to another account, or a reward. An outgoing transfer realizes no P&L
};

struct ImportedTrade {
  Trade trade;  // its quantity is net of a fee in the traded coin
  std::size_t line = 0;
  TradeOrigin origin = TradeOrigin::execution;
  std::string fee_asset{};  // of `asset_fee`, a fee that is in neither the trade's currency nor the traded coin
  Money asset_fee{};
  std::optional<Money> closed_basis{};  // the broker's cost basis (>= 0), if the whole trade closes a position
};

// A split (`into` equals `symbol`), a share exchange or a spin-off, as it changes lots.
struct ImportedAction {
  FactKind kind = FactKind::split;
  Time at;
  std::size_t line = 0;
  std::string account, symbol, into, currency;
  Quantity before;  // of `symbol`; zero if the statement does not show it
  Quantity after;   // of `into`
  std::int64_t new_shares = 1, old_shares = 1;
  Money cash{};
};

struct ImportedFact {
  AccountFact fact;  // without `product` and `into`, which only an account knows
  std::size_t line = 0;
  std::string account, symbol;
  std::string into{};
  bool ex_date_unknown = false;  // a dividend's effective time is its pay date
};

// A position or cash balance at the end of the period.
struct ImportedPosition {
  std::string account, symbol;
  Quantity quantity;
  std::optional<Price> mark;
};
struct ImportedCash {
  std::string account, currency;  // an empty currency is the account's
  Money amount;
};

struct UnreadRow {
  std::size_t line = 0;
  std::string text;
};

struct BrokerStatement {
  std::string format;            // "Interactive Brokers activity statement"
  std::optional<Time> from, to;  // the period that it declares; `to` is exclusive
  std::vector<ImportedTrade> trades;
  std::vector<ImportedAction> actions;
  std::vector<ImportedFact> facts;
  std::optional<std::vector<ImportedPosition>> positions;  // none: it has no such section
  std::vector<ImportedCash> cash;
  std::map<std::string, std::string> isins;  // by symbol
  std::vector<UnreadRow> unread;
  std::map<std::string, std::size_t> notes;  // assumptions and skipped rows, with the number of rows
  bool has_trades = false;                   // it has a section for trades, even if that is empty
  bool has_cash_facts = false;
};

// Reads a file of Interactive Brokers, Coinbase or Binance into memory. Returns nothing for any other file, and if
// `options.columns` is set. Throws InputError.
std::optional<BrokerStatement> read_broker_statement(const std::filesystem::path& file, const TableOptions& options = {});

// The same, but any other file is read as a list of fills (files/lots/fill_file.hpp).
BrokerStatement read_statement_or_fills(const std::filesystem::path& file, const TableOptions& options = {});

// Passes the format, the notes and the unread rows to `options.say`.
void report_notes(const BrokerStatement& statement, const std::filesystem::path& file, const TableOptions& options);

}  // namespace tally
