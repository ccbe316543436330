// The four prices of a bar: rounding of printed binary floats, validation and repair.
#pragma once

#include <algorithm>
#include <array>
#include <string>

#include "files/written_decimal.hpp"

namespace tally {

using BarPrices = std::array<WrittenDecimal, 4>;  // open, high, low, close

// Rounds the prices of one file, starting at the first one with more than nine decimals.
//
// A 32-bit float becomes the shortest decimal that it represents: 37.029998779296875 is 37.03. Any other price is rounded to nine
// decimals, unless that would change it by more than 0.1 %. A high or low that misses another price by at most a millionth is
// moved to it, because adjusted prices are computed separately and differ in their last digits.
class PriceRounding {
 public:
  // Returns true for the first bar that it changes.
  bool apply(BarPrices& prices) {
    if (!long_floats_ && std::ranges::none_of(prices, [](const WrittenDecimal& price) { return price.decimals > 9; }))
      return false;
    return round_all(prices);
  }
  bool has_started() const { return long_floats_; }

 private:
  bool round_all(BarPrices& prices);

  bool long_floats_ = false, changed_ = false;
};

inline bool has_valid_range(const BarPrices& prices) {
  const auto& [open, high, low, close] = prices;
  return !(high < low || high < open || high < close || open < low || close < low);
}

// Describes a bar whose range is invalid, or whose low is zero.
std::string flaw_text(const BarPrices& prices);

// Makes the high and the low the extremes of all four prices. If `zero_is_missing`, a zero is first replaced by the close, and a
// bar without a close cannot be repaired: the result is then false.
bool repair_prices(BarPrices& prices, bool zero_is_missing);

}  // namespace tally
