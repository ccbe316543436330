// The limit below which a closed investor's balance is not paid out, and a debt is not critical.
#pragma once

#include <algorithm>

#include "messages/decimal.hpp"

namespace tally {

// 1.00, or 100 minimum units of a currency with more decimals, such as BTC.
inline Money small_balance_limit(Money minimum_unit) {
  return std::max(minimum_unit, std::min(Money::whole(1), Money::from_units(minimum_unit.units() * 100)));
}

}  // namespace tally
