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
    std::string symbol;  // empty if the column belongs to none, like the time
  };
  std::vector<Column> columns;
  std::vector<std::string> symbols;  // those that have an open, a high, a low and a close
  std::size_t rows_after = 0;        // header rows that follow the row of names

  // The column names, with empty ones for the columns of other symbols.
  std::vector<std::string> names_for(const std::string& symbol) const;
};

// Held row `row` has the names, and the row before or after it has the symbols.
std::optional<SymbolHeader> multi_row_header(const RowTexts& rows, std::size_t row, char separator);

// Each name contains its symbol.
std::optional<SymbolHeader> flattened_header(const std::vector<std::string>& names);

}  // namespace tally
