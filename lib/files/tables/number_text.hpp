// Parsing of formatted numbers: thousands separators, decimal commas, currency symbols, suffixes such as K and M, and exponents.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace tally {

struct NumberText {
  std::string text;       // the normalized number with its written decimals, such as "-1234.50"
  std::string_view unit;  // a suffix such as "BTC" or "%", but never a currency symbol or a magnitude such as K
};

// `decimal` is the decimal separator, a point or a comma. The other of the two separates thousands, as spaces and apostrophes do.
// Returns nullopt if the cell is not a number.
std::optional<NumberText> number_text(std::string_view cell, char decimal);

// Infers the decimal separator from one cell. Returns ',' for "1.234,5" and "0,5", and nullopt for the ambiguous "1,234".
std::optional<char> decimal_sign_in(std::string_view cell);

// True for a missing value: an empty cell, or a placeholder such as null, NaN, N/A or "-".
bool is_missing_value(std::string_view cell);

}  // namespace tally
