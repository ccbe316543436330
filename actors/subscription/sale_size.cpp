// Sizes a withdrawal's sale. Each lot frees the equity that it required, less its trading costs.
#include "actors/subscription/sale_size.hpp"

#include <algorithm>

namespace tally::wishes {

Quantity sale_for_withdrawal(const State& state, Money short_by) {
  const Subscription::Withdrawal& withdrawal = *state.withdrawal;
  const Quantity all = abs(state.position);
  const Money required = required_equity(state, state.lot, state.price, leverage_allowed(state));
  if (required == Money{}) return all;  // without a price, no part of the position can be valued

  Ratio cost_rate = withdrawal.cost_rate;
  if (withdrawal.rounds > 0) {  // the costs were higher than assumed, and a minimum commission is due again
    cost_rate = std::max(cost_rate, slippage_reserve);
    const Money paid = converted(state, std::max(state.fees - withdrawal.fees_before, Money{}));
    short_by += Money::from_units(paid.units() / withdrawal.rounds);
  }
  const Money value = converted(state, abs(notional(state.price, state.lot, state.multiplier)));
  const Int128 freed = (required - sale_cost_of_lot(value, cost_rate, required)).units();
  const Int128 lots = std::max<Int128>((short_by.units() + freed - 1) / freed, withdrawal.lots_min);
  // A rest below the broker's minimum could never be sold, not even by its stop.
  if (lots + withdrawal.lots_min > all.units() / state.lot.units()) return all;
  return Quantity::from_units(lots * state.lot.units());
}

}  // namespace tally::wishes
