// Debts in a foreign currency. They grow with the exchange rate, so an investor who withdrew all of their equity would leave that
// risk to the others. Like an unleveraged short position, a debt must be covered by an equal amount of equity.
#pragma once

#include <algorithm>

#include "actors/rules/capital.hpp"

namespace tally {

// The debt that the subscription would have after closing its position, in the foreign currency.
inline Money currency_debt(const Stake& stake, Price mark) {
  if (!stake.foreign) return {};
  return std::max(-stake.foreign->net() - notional(mark, stake.position, stake.multiplier), Money{});
}

// Whether the debt would exceed the subscription's equity after `released` is withdrawn.
inline bool must_repay_currency(const Stake& stake, Price mark, Money released) {
  return converted(stake, currency_debt(stake, mark)) > std::max(equity(stake, mark) - receivables(stake) - released, Money{});
}

}  // namespace tally
