#include "actors/proportion.hpp"

namespace tally {

Money proportion_of(Money whole, Int128 part, Int128 total) {
  using Wide = unsigned __int128;
  const auto divisor = static_cast<Wide>(total);
  const auto factor = static_cast<Wide>(whole.units());
  Wide quotient = 0;
  Wide remainder = 0;
  const auto carry = [&] {
    if (remainder < divisor) return;
    remainder -= divisor;
    ++quotient;
  };
  const Wide ones = static_cast<Wide>(part) / divisor;
  const Wide rest = static_cast<Wide>(part) % divisor;
  for (int bit = 126; bit >= 0; --bit) {  // long multiplication of factor x rest, divided as it goes
    quotient <<= 1;
    remainder <<= 1;
    carry();
    if (factor >> bit & 1) remainder += rest;
    carry();
  }
  Wide units{};
  if (__builtin_mul_overflow(factor, ones, &units) || __builtin_add_overflow(units, quotient, &units) || units >> 127 != 0)
    decimal_text::overflow("scaling");
  return Money::from_units(static_cast<Int128>(units));
}

}  // namespace tally
