// An interpreter for the ways in which broker statements differ from our own fills format: the sign of fees, amounts with a
// currency suffix, sides given by the quantity's sign, and rows that are not trades. There is one instance per file, and FillFile
// iterates over the rows.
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
  // Detects the file's conventions from the look-ahead rows. If the file was sorted by time, these are all of its rows.
  explicit Statement(TableFile& rows);

  // Reads the current row into `trade`, except for the symbol, account and time, which the caller reads. Returns false if the row
  // is not a trade.
  bool read(Trade& trade);
  // Adds the broker's P&L and the coin of the row that was just read.
  void add_details(ImportedTrade& imported) const;
  std::optional<std::size_t> realized_column() const { return realized_; }
  bool reads_column(std::size_t column) const;
  // Call this after the last row. It adds the results of the cash checks, and throws if the file lists only unfilled orders.
  void finish(BrokerStatement& all) const;

  // Without this call, read() refuses a row that changes a position and is not a trade.
  void keep_position_rows() { keeps_position_rows_ = true; }
  const std::vector<PositionRow>& position_rows() const { return position_rows_; }

 private:
  void handle_non_trade_row(std::string_view type, const std::string& description);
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
  bool fees_are_negative_ = false;
  std::string base_asset_;  // the unit (base asset) of the current row's quantity
  RowCash cash_;
  std::optional<std::size_t> status_, filled_;  // columns that a list of orders has
  bool lists_orders_ = false, has_filled_status_ = false;
  std::size_t unfilled_ = 0;
};

// Parses a side such as "buy", "SELL", "Sell short" or "Kauf". Returns nullopt for any other word.
std::optional<Side> side_named(std::string_view word);

// The quote currency at the end of a pair such as "BTCUSDT", or an empty text.
std::string quote_currency_of(std::string_view pair);
// Ranks quote currencies. In a pair, the asset with the lower rank is the quote currency.
std::size_t quote_currency_rank(std::string_view asset);

// Converts a broker's id to an ExecutionId. An id that is too long keeps its end, which is the distinguishing part.
ExecutionId execution_id(std::string_view text);

}  // namespace tally
