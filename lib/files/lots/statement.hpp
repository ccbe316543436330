// What brokers' statements say otherwise than a list of fills of ours: which sign a cost has, amounts with their coin, the side
// by the quantity's sign, rows that are no trades. One for each file; rows are read by FillFile.
#pragma once

#include <optional>
#include <string>

#include "market/lots/trade_book.hpp"
#include "files/lots/position_rows.hpp"
#include "files/lots/row_cash.hpp"
#include "files/tables/table_file.hpp"

namespace tally {

class Statement {
 public:
  // Looks at the file's first rows, which are all that it has once they are sorted by time.
  explicit Statement(TableFile& rows);

  // The row's trade but for what every list of fills says alike: symbol, account, time. False where the row is none.
  bool read(Trade& trade);
  // Adds the broker's P&L and the coin of the row that was just read.
  void add_details(ImportedTrade& imported) const;
  std::optional<std::size_t> realized_column() const { return realized_; }
  bool reads_column(std::size_t column) const;
  // After the last row. Adds the checks of the rows' cash, and refuses a list of orders without an execution.
  void finish(BrokerStatement& all) const;

  // Without this call, read() refuses a row that changes a position and is not a trade.
  void keep_position_rows() { keeps_position_rows_ = true; }
  const std::vector<PositionRow>& position_rows() const { return position_rows_; }

 private:
  void take_other_row(std::string_view type, const std::string& description);
  void find_side();
  void find_order_columns();
  bool is_executed();
  bool status_shows_execution(bool has_filled_quantity);
  bool is_detail_wanted();
  std::optional<Side> side(bool sold);
  void read_money(Trade& trade);
  void read_fee(Trade& trade) const;
  std::string currency_of(std::string_view symbol) const;
  Multiplier multiplier_of(const Trade& trade) const;

  TableFile& rows_;
  std::size_t quantity_, price_;
  std::optional<std::size_t> side_, fee_, fee_currency_, currency_, multiplier_, proceeds_, total_, detail_;
  std::optional<std::size_t> realized_, realized_currency_;
  std::vector<PositionRow> position_rows_;
  bool keeps_position_rows_ = false;
  std::string wanted_detail_;
  bool costs_below_zero_ = false;
  std::string base_;  // the coin that the row's quantity is of
  RowCash cash_;
  std::optional<std::size_t> status_, filled_;  // of a list of orders
  bool lists_orders_ = false, marks_fills_ = false;
  std::size_t unfilled_ = 0;
};

// "buy", "SELL", "Sell short", "Kauf" ... Nothing where it is neither.
std::optional<Side> side_named(std::string_view word);

// The quote currency at the end of a pair such as "BTCUSDT", or an empty text.
std::string quote_currency_of(std::string_view pair);
// Of two assets, the one with the lower rank is the quote currency of their pair.
std::size_t quote_currency_rank(std::string_view asset);

// An id of ours from one that may be longer: its end, which is what differs.
ExecutionId execution_id(std::string_view text);

}  // namespace tally
