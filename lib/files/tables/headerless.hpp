// Tables without a header whose columns tell by themselves what they are: a time, then open, high, low and close, as most
// downloads of bars are; the other orders in which venues give them; ticks.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "files/tables/row_texts.hpp"

namespace tally {

struct HeaderlessForm {
  char separator = ',';
  std::vector<std::string> names;  // by column; empty: of no use here
};

// Nothing where the held rows are no such table of `what`, "bars" or "ticks".
std::optional<HeaderlessForm> headerless_form(const RowTexts& rows, std::string_view what);

}  // namespace tally
