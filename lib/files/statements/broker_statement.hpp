// The content of a broker's statement or export, in one form for all brokers. docs/reference/broker-statements.md lists the
// formats.
//
// Symbols and currencies are the broker's own. Each list is in time order. A "fact" is a corporate action or a payment that is
// not a trade. An unrecognized row that changes money or a position is never dropped silently. It raises an error or is listed in
// `unread`.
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

// The effect on the position, as the broker marks it.
enum class TradeEffect : std::uint8_t { unknown, opens, closes, flips };

struct ImportedTrade {
  Trade trade;  // its quantity is net of a fee in the traded coin
  std::size_t line = 0;
  TradeOrigin origin = TradeOrigin::execution;
  std::string fee_asset{};  // denominates `asset_fee`, a fee that is in neither the trade's currency nor the traded coin
  Money asset_fee{};
  std::optional<Money> closed_basis{};  // the broker's cost basis (>= 0), if the whole trade closes a position
  std::optional<Money> realized{};      // the broker's P&L
  TradeEffect effect = TradeEffect::unknown;
  bool other_method = false;    // the broker's cost basis is known not to be plain FIFO, as after a wash sale
  bool cost_unknown = false;    // an incoming transfer without a value
  bool exchanges_cash = false;  // a currency conversion, which the broker does not list as a position
  std::string coin{};           // the base asset, if the symbol is a spot pair or a coin
  Money first_currency_fee{};   // a conversion's fee as it was paid, if that was in the pair's first currency

  Quantity change() const { return trade.side == Side::buy ? trade.quantity.value : -trade.quantity.value; }
  Money paid() const { return trade.cost ? *trade.cost : notional(trade.price.value, change(), trade.multiplier); }
};

// A broker may round the result of a corporate action to whole shares.
inline constexpr Quantity below_one_share = Quantity::from_units(999'999'999);

// The effect on lots of a stock split (`into` equals `symbol`), a share exchange or a spin-off.
struct ImportedAction {
  FactKind kind = FactKind::split;
  Time at;
  std::size_t line = 0;
  std::string account, symbol, into, currency;
  Quantity before;  // quantity of `symbol`, or zero if the statement does not show it
  Quantity after;   // quantity of `into`
  std::int64_t new_shares = 1, old_shares = 1;
  Money cash{};
  std::optional<Money> realized{};  // the broker's P&L
  Money value{};                    // market value of the delivered shares
  bool partial = false;             // `before` is only a part of the position
  bool derived = false;             // the row has only the change, and `before` is computed from the ratio
};

// Each row of these kinds is a fact of its own, with an amount and a reference.
constexpr bool is_standalone_cash_kind(FactKind kind) {
  return kind == FactKind::withholding_tax || (kind >= FactKind::borrow_fee && kind <= FactKind::broker_fee) ||
         is_holding_income(kind);
}

// Prefix of the reference generated for a row without an id. The rest is made from the row's date and description.
inline constexpr std::string_view described_row_prefix = "row:";

// The fill that a cash row refers to, as far as the row shows it.
struct TradeHint {
  std::string id{};
  std::optional<Time> day{};
  int side = 0;
  Quantity quantity{};
};

struct ImportedFact {
  AccountFact fact;  // `product` and `into` are unset until the symbols are mapped to an account's products
  std::size_t line = 0;
  std::string account, symbol;
  std::string into{};
  bool ex_date_unknown = false;  // if true, the dividend's pay date is used as its effective time
  Quantity removed{};            // quantity removed by a cash offer or a delisting
  // The remaining fields apply only to the kinds that is_standalone_cash_kind() accepts.
  std::string description{};  // starts with the row's date
  std::string section{};      // the account may have booked a section's rows as one daily or monthly sum
  std::optional<TradeHint> trade{};
  bool owner_unknown = false;               // the row's kind is a guess, so it is never booked
  std::optional<int> transfer_direction{};  // for a transfer fee: deposit (1), withdrawal (-1) or unknown (0)
};

// A deposit (positive) or a withdrawal of cash, without its fee.
struct ImportedCashTransfer {
  std::string account, currency;
  Money amount;
  Time at;
};

// A position or cash balance at the start or the end of the period.
struct ImportedPosition {
  std::string account, symbol;
  Quantity quantity;
  std::optional<Price> mark;
  std::optional<Money> cost{};  // with commissions
  std::string currency{};
  Multiplier multiplier = 1;
  std::size_t line = 0;
};
struct ImportedCash {
  std::string account, currency;  // an empty currency is the account's
  Money amount;
  std::size_t line = 0;
  Money unexplained{};  // the part that the starting cash and the rows do not explain, or zero if small or unknown

  std::string subject() const { return currency.empty() ? "the ending cash" : "the ending cash in " + currency; }
};

struct UnreadRow {
  std::size_t line = 0;
  std::string text;
  bool moves_position = true;
};

// A dividend that the broker reversed.
struct ImportedReversal {
  ImportedFact payment;
  bool payment_listed = false;  // the statement has the original row too
};

// A figure in the statement that its own rows contradict or are insufficient to verify.
struct StatementMismatch {
  std::size_t line = 0;
  std::string text;
  bool only_lot_history_missing = false;  // only earlier lot history is missing, which an account has in its own books
};

template <class Figure>
StatementMismatch figure_mismatch(std::size_t line, const std::string& subject, Figure stated, Figure computed) {
  return {line, subject + " is " + stated.text() + " in the file, but its rows give " + computed.text()};
}

inline StatementMismatch cash_mismatch(const ImportedCash& cash) {
  return figure_mismatch(cash.line, cash.subject(), cash.amount, cash.amount - cash.unexplained);
}

inline constexpr const char* orders_without_executions_text =
    "the file has orders but no executions. Export the executions (trades or fills) instead";

struct BrokerStatement {
  std::string format;            // "Interactive Brokers activity statement"
  std::optional<Time> from, to;  // the declared period (`to` is exclusive)
  std::vector<ImportedTrade> trades;
  std::vector<ImportedAction> actions;
  std::vector<ImportedFact> facts;
  std::optional<std::vector<ImportedPosition>> positions;  // closing positions, or nullopt if the section is absent
  std::vector<ImportedCash> cash;
  std::map<std::string, std::string> isins;  // by symbol
  std::vector<UnreadRow> unread;
  std::map<std::string, std::size_t> notes;  // assumptions and skipped rows, with the number of rows
  bool has_trades = false;                   // the statement has a trades section, which may be empty
  bool has_cash_facts = false;
  std::vector<ImportedPosition> opening{};  // opening positions, possibly incomplete
  std::vector<ImportedReversal> reversals{};
  std::vector<StatementMismatch> mismatches{};
  std::size_t checked = 0;              // number of figures that were verified against the rows
  bool fifo = false;                    // the broker's P&L is FIFO. Otherwise it can be compared only when a position is flat
  bool spot = false;                    // no position can be short
  std::vector<std::string> accepted{};  // small differences, with their sizes
  std::vector<ImportedCashTransfer> cash_transfers{};  // unordered, used only to attribute transfer fees to investors

  // Returns true and records the difference in `accepted` if it is small enough to be a later fee adjustment by the broker.
  bool accepts(const std::string& subject, Money difference, Money turnover);

  template <class Figure>
  void check(std::size_t line, const std::string& subject, Figure stated, Figure computed, Figure tolerance = {}) {
    ++checked;
    if (abs(stated - computed) > tolerance) mismatches.push_back(figure_mismatch(line, subject, stated, computed));
  }
};

// Reads an Interactive Brokers, Coinbase or Binance export into memory. Returns nullopt for any other file, or if
// `options.columns` maps a column. Throws InputError.
std::optional<BrokerStatement> read_broker_statement(const std::filesystem::path& file, const TableOptions& options = {});

// Like read_broker_statement(), but reads any other file as a list of fills (files/lots/fill_file.hpp).
BrokerStatement read_statement_or_fills(const std::filesystem::path& file, const TableOptions& options = {});

// Passes the format, the notes, the unread rows and the mismatches to `options.say`.
void report_notes(const BrokerStatement& statement, const std::filesystem::path& file, const TableOptions& options);

}  // namespace tally
