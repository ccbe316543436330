// The tolerance of the cash reconciliation while transfers are in transit, used only by rules version 8. A difference of up to
// 1 % of the smallest transfer counts as income, a charge or rounding. A larger difference may be part of a transfer.
#pragma once

#include <functional>

#include "messages/ledger.hpp"

namespace tally {

// Amounts may have either sign, and zeros do not count. The result is zero if there is no transfer.
template <class Range, class AmountOf = std::identity>
Money transfer_noise(const Range& transfers, AmountOf amount_of = {}) {
  Money smallest;
  for (const auto& transfer : transfers) {
    const Money amount = abs(std::invoke(amount_of, transfer));
    if (amount > Money{} && (smallest == Money{} || amount < smallest)) smallest = amount;
  }
  return Money::from_units(smallest.units() / 100);
}

}  // namespace tally
