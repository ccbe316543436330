// Headers of bar files that name a symbol for each column. A file may contain several symbols side by side.
//
//   Price,Close,High,Low,Open      Ticker,AAPL,AAPL,AAPL,AAPL     Date,AAPL.Open,AAPL.High,...
//   Ticker,AAPL,AAPL,AAPL,AAPL     Price,Open,High,Low,Close      Date,Open_AAPL,High_AAPL,...
//   Date,,,,                       Date,,,,                       Date,"('Open', 'AAPL')",...
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "files/tables/row_texts.hpp"

namespace tally {

struct SymbolHeader {
  struct Column {
    std::string name;    // without the symbol
    std::string symbol;  // empty for a shared column, such as the time
  };
  std::vector<Column> columns;
  std::vector<std::string> symbols;  // symbols that have all four OHLC columns
  std::size_t rows_after = 0;        // header rows that follow the row of names

  // The column names, with empty ones for the columns of other symbols.
  std::vector<std::string> names_for(const std::string& symbol) const;
};

// Parses a header whose column names are in buffered row `row`, and whose symbols are in the row before or after it.
std::optional<SymbolHeader> multi_row_header(const RowTexts& rows, std::size_t row, char separator);

// Parses a header in which each column name contains its symbol, such as AAPL.Open.
std::optional<SymbolHeader> flattened_header(const std::vector<std::string>& names);

// In a header such as Date,SPY,AGG, the column that has the closes of `product`.
std::optional<std::size_t> close_column_of(const std::vector<std::string>& names, const std::string& product);

}  // namespace tally
