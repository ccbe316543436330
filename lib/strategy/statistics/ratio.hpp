// above / below of two amounts, as the double nearest to it or the one beside that: amounts have up to 38 digits, more
// than a double holds, so they are divided before anything is rounded to one.
#pragma once

#include "messages/decimal.hpp"

namespace tally::statistics {

// The same value as a cast, which is a library call. Both halves convert exactly, so only their sum is rounded. The lower half is
// read as signed, because converting an unsigned one takes an unpredictable branch.
inline long double as_long_double(Int128 value) {
  const auto high = static_cast<std::int64_t>(value >> 64), low = static_cast<std::int64_t>(value);
  if (high == INT64_MAX) return static_cast<long double>(value);
  return static_cast<long double>(high + (low < 0)) * 0x1p64L + static_cast<long double>(low);
}

inline double ratio_of(Money above, Money below) {
  return static_cast<double>(as_long_double(above.units()) / as_long_double(below.units()));
}

}  // namespace tally::statistics
