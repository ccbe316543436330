// Column detection for tables without a header. It recognizes ticks, and bars that have a time followed by four prices, in OHLC
// order or in another order that venues use.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "files/tables/row_texts.hpp"

namespace tally {

struct HeaderlessForm {
  char separator = ',';
  std::vector<std::string> names;  // one name per column, empty for an unused column
};

// Infers the columns from the buffered rows. `table_kind` is "bars" or "ticks". Returns nullopt if the rows are not such a table.
std::optional<HeaderlessForm> headerless_form(const RowTexts& rows, std::string_view table_kind);

}  // namespace tally
