// The costs that are assumed when a trade is sized. The cash cap, a withdrawal's sale and the allocation rule share them.
#pragma once

#include <algorithm>

#include "actors/rules/capital.hpp"

namespace tally {

constexpr Ratio per_mille(std::int64_t count) { return Ratio::from_units(count * 1'000'000); }

inline constexpr Ratio slippage_reserve = per_mille(5);
inline constexpr Ratio gap_reserve = per_mille(50);     // if the entry is sent without a current price
inline constexpr Ratio assumed_fee_min = per_mille(5);  // bounds of the estimated fee rate, if the broker reports none
inline constexpr Ratio assumed_fee_max = per_mille(50);
// At a venue without credit, an entry spends at most this share of the equity. The rest covers fees and slippage.
inline constexpr Ratio cash_account_share = per_mille(990);

// The assumed cost of selling a lot that ties up `capital`. With high leverage, the reserve alone would exceed that capital and
// multiply the sale, so the proportional cost is limited to a twentieth of it.
inline Money sale_cost_of_lot(Money value, Ratio cost_rate, Money capital, Money fixed_cost = {}) {
  const Money proportional =
      std::min(scaled(value, cost_rate, Ratio::whole(1), Rounding::up), Money::from_units(capital.units() / 20));
  return std::min(proportional + fixed_cost, Money::from_units(capital.units() / 2));
}

}  // namespace tally
