// Fills from a CSV file, in the order in which they were executed.
//
//   ts_utc,symbol,side,qty,price,fee,currency   must be there; side is buy or sell, qty > 0, a fee < 0 is a rebate
//   multiplier                                  1 where it is not there
//   trade_id, fill_id                           one of both, at least; each stands in for the other
//   order_id                                    with the fill's id what tells a repeat
//   account_id, strategy_id                     whose book; without them there is one book a symbol
//
// The last four may be spelled orderId, fillId, accountId, strategyId, too. Other columns are left unread, and named. Rows stand
// in the order of execution; if those of a book do not, the file is sorted by time. Brokers' statements (statement.hpp) are
// always sorted. A file without a side column is read like a statement, so a negative quantity is a sale.
#pragma once

#include "market/lots/trade_book.hpp"
#include "files/lots/row_contracts.hpp"
#include "files/lots/statement.hpp"
#include "files/tables/table_file.hpp"

namespace tally {

// The reason why no market can have made this trade (market/boundary/possible.hpp), or nothing.
std::optional<std::string> impossible_trade(const Trade& trade, bool negative_prices);

class FillFile {
 public:
  // Throws InputError, as does next(). A price below zero is an error unless `negative_prices`, and so is what no market can have
  // done (market/boundary/possible.hpp).
  FillFile(const std::filesystem::path& file, bool negative_prices, const TableOptions& words = {});

  bool next(Trade& trade);  // false after the last
  // Instead of next(), which refuses a row that changes a position without being a trade.
  BrokerStatement read_all();
  bool is_statement() const { return statement_.has_value(); }  // not in the documented form
  // The names, as our own files spell them, of the columns that say whose book it is: none, one or both.
  const std::vector<std::string>& owner_columns() const { return owner_columns_; }
  std::vector<std::string> owner_cells(const BookKey& key) const;
  std::vector<std::string> unread_columns() const;

  // Throws InputError that blames the row read last.
  [[noreturn]] void fail(InputProblem problem, const std::string& text) const { rows_.fail(problem, text); }

 private:
  std::string_view text(std::size_t column) const;
  void read_documented(Trade& trade);
  void read_ids(Trade& trade) const;
  void judge(const Trade& trade) const;

  TableFile rows_;
  bool negative_prices_;
  Time machine_;  // the machine's own clock
  std::size_t symbol_, quantity_, price_;
  std::optional<std::size_t> side_, fee_, currency_, multiplier_, trade_, order_, fill_, account_, strategy_, status_;
  RowContracts contracts_;
  std::optional<Statement> statement_;
  std::vector<std::string> owner_columns_;
  std::map<BookKey, Time> newest_;  // of documented fills, which are streamed as they stand
};

}  // namespace tally
