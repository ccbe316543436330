// The rule that divides a fill between two round trips, for backtests and live accounts alike.
//
// A round trip runs from flat to flat. A fill that takes the position through zero ends one round trip and begins the next. Its
// fee is divided by quantity, and the new round trip bears the rounding remainder.
#pragma once

#include <optional>

#include "market/lots/lots.hpp"

namespace tally {

// The part of a fill that closes the old position.
struct ReversalExit {
  Quantity quantity;  // signed
  Money fee;
};

// Returns none unless the signed quantity `filled` reverses `position`.
inline std::optional<ReversalExit> exit_of_reversal(Quantity position, Quantity filled, Money fee) {
  if (position == Quantity{} || (position > Quantity{}) == (filled > Quantity{}) || abs(filled) <= abs(position))
    return std::nullopt;
  const Int128 units = fee.units(), whole = abs(filled).units(), part = abs(position).units();
  return ReversalExit{-position, Money::from_units(units / whole * part + units % whole * part / whole)};  // cannot overflow
}

}  // namespace tally
