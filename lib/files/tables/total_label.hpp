// The label of a row of totals, such as "Total", "Transactions Total" or "Total in USD".
#pragma once

#include "files/tables/column_names.hpp"

namespace tally {

inline bool is_total_label(std::string_view cell) {
  constexpr std::string_view words = "total totals subtotal grandtotal sum summe gesamt gesamtsumme totalt totale totaal summa";
  const auto is_word = [&](std::string_view part) { return index_in_name_list(words, name_key(part)) != std::string_view::npos; };
  return cell.size() < 48 && (is_word(cell.substr(0, cell.find(' '))) || is_word(cell.substr(cell.rfind(' ') + 1)));
}

}  // namespace tally
