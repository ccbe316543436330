// Decimals of up to eighteen digits, written plainly: what nearly every cell of numbers holds, several times faster than the
// exact reader of any number.
#pragma once

#include <array>
#include <cstdint>

#include "messages/written.hpp"

namespace tally {

inline constexpr auto powers_of_ten = [] {
  std::array<std::int64_t, 19> powers{1};
  for (std::size_t i = 1; i < powers.size(); ++i) powers[i] = powers[i - 1] * 10;
  return powers;
}();

// False where the text is something else, which may be a number nevertheless.
template <class D>
[[gnu::always_inline]] inline bool quick_decimal(std::string_view text, Written<D>& number, char decimal = '.') {
  const bool negative = text.starts_with('-');
  if (negative) text.remove_prefix(1);
  if (text.empty() || text.size() > 18) return false;
  const char* at = text.data();
  const char* const end = at + text.size();
  std::int64_t value = 0;
  const auto read_digits = [&] {
    for (; at != end && *at >= '0' && *at <= '9'; ++at) value = value * 10 + (*at - '0');
  };
  read_digits();
  int decimals = 0;
  if (at != end) {
    if (at == text.data() || *at != decimal || ++at == end) return false;
    decimals = static_cast<int>(end - at);
    read_digits();
    if (at != end) return false;
  }
  if (decimals > D::scale) return false;
  const Int128 units = static_cast<Int128>(value) * powers_of_ten[static_cast<std::size_t>(D::scale - decimals)];
  using Rep = typename D::rep;
  const auto fits = static_cast<Rep>(units);
  if (static_cast<Int128>(fits) != units) return false;
  number.value = D::from_units(negative ? -fits : fits);
  number.decimals = decimals;
  return true;
}

}  // namespace tally
