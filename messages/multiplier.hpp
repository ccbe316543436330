// A product's contract multiplier: currency units per price point and unit of quantity. It may be a fraction, such as 0.01.
//
// Messages and JSON keep their integer field `multiplier`. A multiplier that is not whole is in their field `contract_size`, and
// `multiplier` is then 1. A product's lot times its contract size must be a whole number of 1e-9, so that notionals are exact.
#pragma once

#include <boost/describe.hpp>
#include <concepts>

#include "messages/decimal.hpp"

namespace tally {

struct Multiplier {
  std::int64_t whole = 1;
  Ratio fraction{};  // replaces `whole` if it is not zero

  constexpr Multiplier() = default;
  constexpr Multiplier(std::int64_t value) : whole(value) {}  // NOLINT(google-explicit-constructor): an integer is a multiplier
  constexpr Multiplier(std::int64_t value, Ratio contract_size) : whole(value), fraction(contract_size) {}

  static constexpr Multiplier of(Ratio value) {
    return value.units() % ratio_one == 0 ? Multiplier(value.units() / ratio_one) : Multiplier(1, value);
  }

  constexpr bool is_whole() const { return fraction == Ratio{}; }
  constexpr bool is_positive() const { return is_whole() ? whole > 0 : fraction > Ratio{}; }
  std::string text() const { return is_whole() ? std::to_string(whole) : fraction.text(); }
  constexpr bool operator==(const Multiplier&) const = default;
  constexpr bool operator==(std::integral auto value) const { return is_whole() && whole == value; }

  static constexpr std::int64_t ratio_one = Ratio::whole(1).units();
};
BOOST_DESCRIBE_STRUCT(Multiplier, (), (whole, fraction))

// quantity x multiplier, rounded towards zero. It is exact for whole lots.
constexpr Quantity underlying_quantity(Quantity quantity, Multiplier multiplier) {
  Int128 units{};
  const Int128 factor = multiplier.is_whole() ? multiplier.whole : multiplier.fraction.units();
  if (__builtin_mul_overflow(quantity.units(), factor, &units)) decimal_text::overflow("notional");
  return Quantity::from_units(multiplier.is_whole() ? units : units / Multiplier::ratio_one);
}

// The general case of notional().
[[gnu::noinline]] constexpr Money checked_notional(Price price, Quantity quantity, Multiplier multiplier) {
  return multiplier.is_whole() ? notional(price, quantity, multiplier.whole)
                               : notional(price, underlying_quantity(quantity, multiplier));
}

constexpr Money notional(Price price, Quantity quantity, Multiplier multiplier) {
  return multiplier == 1 ? notional(price, quantity) : checked_notional(price, quantity, multiplier);
}

// The multiplier of a message with the fields `multiplier` and `contract_size`.
template <class M>
constexpr Multiplier multiplier_of(const M& message) {
  return {message.multiplier, message.contract_size};
}

template <class M>
constexpr void set_multiplier(M& message, Multiplier multiplier) {
  message.multiplier = multiplier.whole;
  message.contract_size = multiplier.fraction;
}

}  // namespace tally
