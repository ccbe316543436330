// The largest cash difference that counts as income, a charge or rounding beside transfers in transit: 1 % of the smallest one.
// A larger difference may be a part of a transfer. Only rules 8 use this.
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
