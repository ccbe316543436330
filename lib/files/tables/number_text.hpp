// Numbers as people's programs write them: with thousands apart, a decimal comma, a currency, K and M, an exponent.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace tally {

struct NumberText {
  std::string text;       // "-1234.50": digits, with a point where there are decimals, as many as were written
  std::string_view unit;  // what follows: "BTC", "%"; empty where it was a currency's sign or a thousand
};

// `decimal` is what stands before the decimals, a point or a comma; the other one parts thousands, as blanks and apostrophes do.
// Nothing where the cell is no number.
std::optional<NumberText> number_text(std::string_view cell, char decimal);

// Which of point and comma stands before the decimals, as far as one cell tells: "1.234,5" and "0,5" say comma, "1,234" nothing.
std::optional<char> decimal_sign_in(std::string_view cell);

// An empty cell, or a word for one: null, NaN, N/A, -
bool says_nothing(std::string_view cell);

}  // namespace tally
