// Rounding for sums that must add up as printed.
#pragma once

#include "messages/decimal.hpp"

namespace tally {

// `amount` rounded to the nearest multiple of `unit`, as money_text prints it.
inline Money rounded_to_unit(Money amount, Money unit) {
  const Money size = whole_units(abs(amount) + Money::from_units(unit.units() / 2), unit).whole;
  return amount < Money{} ? -size : size;
}

}  // namespace tally
