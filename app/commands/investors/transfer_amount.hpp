// The amount of a deposit or a withdrawal on the command line.
#pragma once

#include <iostream>

#include "app/commands/parser/parsed.hpp"
#include "files/tables/number_text.hpp"

namespace tally {

// Warns if the point may be meant as a thousands separator.
inline Money transfer_amount(const std::string& text, const char* option) {
  const Money amount = parsed<Money>(text, option);
  if (std::string whole = text; std::erase(whole, '.') > 0 && !decimal_sign_in(text))
    std::cerr << "warning: '" << text << "' is read as " << amount.text() << ", not as " << whole
              << ". Write amounts without a thousands separator. To correct a booking, see `tally undo --help`.\n";
  return amount;
}

}  // namespace tally
