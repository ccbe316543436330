// The rounding of a fill's notional by a broker that moves cash in whole units, such as cents.
#pragma once

#include "messages/decimal.hpp"

namespace tally {

// The extra cost, which may be negative, of rounding `cost` half up. A sale has a negative cost. A unit of 0 rounds nothing.
inline Money cash_rounding_of(Money cost, Money unit) {
  if (unit <= Money{}) return {};
  const Money rounded = Money::from_units((abs(cost).units() + unit.units() / 2) / unit.units() * unit.units());
  return (cost < Money{} ? -rounded : rounded) - cost;
}

}  // namespace tally
