// Sizes a withdrawal's sale. Each lot frees the equity that it required, less its trading costs.
#include "actors/subscription/sale_size.hpp"
#include "actors/rules/proportion.hpp"

#include <algorithm>

namespace tally::wishes {

Ratio leverage_after_withdrawal(const State& state) {
  constexpr std::int64_t excess_max = 100;  // times the limit; such a position has almost no equity
  const Ratio limit = leverage_allowed(state);
  const Quantity before = state.withdrawal->position_before;
  const bool borrows = before < Quantity{} || (state.allows_credit && state.terms.leverage_max > Ratio::whole(1));
  if (!borrows || sign(before) != sign(state.position)) return limit;
  const Money capital = equity(state, state.price) - receivables(state) + state.withdrawal->released;
  const Money required = required_equity(state, before, state.price, limit);
  if (required <= capital || capital.units() <= required.units() / excess_max) return limit;
  const Money scaled_limit = proportion_of(Money::from_units(limit.units()), required.units(), capital.units());
  return Ratio::from_units(static_cast<std::int64_t>(scaled_limit.units()) + 1);
}

Quantity sale_for_withdrawal(const State& state, Money short_by) {
  const Subscription::Withdrawal& withdrawal = *state.withdrawal;
  const Quantity all = abs(state.position);
  const Money required = required_equity(state, state.lot, state.price, leverage_after_withdrawal(state));
  if (required == Money{}) return {};

  Ratio cost_rate = withdrawal.cost_rate;
  Money order_cost = state.costs.per_trade();
  if (withdrawal.rounds > 0) {  // the costs were higher than assumed, and a minimum commission is due again
    cost_rate = std::max(cost_rate, slippage_reserve);
    const Money paid = converted(state, std::max(state.fees - withdrawal.fees_before, Money{}));
    order_cost = std::max(order_cost, Money::from_units(paid.units() / withdrawal.rounds));
  }
  short_by += order_cost;
  const Money value = converted(state, abs(notional(state.price, state.lot, state.multiplier)));
  const Int128 freed = (required - sale_cost_of_lot(value, cost_rate, required, state.costs.per_lot)).units();
  if (all.units() / state.lot.units() < state.costs.per_order.units() / freed)
    return {};  // the sale would cost more than it frees
  const Int128 lots = std::max<Int128>((short_by.units() + freed - 1) / freed, withdrawal.lots_min);
  // A refusal would make the position dust, which also takes it out of the shared stop and exit. `lots_min` includes a reserve.
  const bool is_first = withdrawal.rounds == 0 && state.flat_retries == 0;
  if (is_first && withdrawal.lots_min > 1 && all.units() / state.lot.units() < withdrawal.lots_min * 49 / 50) return {};
  // A rest below the broker's minimum could never be sold, not even by its stop.
  if (lots + withdrawal.lots_min > all.units() / state.lot.units()) return all;
  return Quantity::from_units(lots * state.lot.units());
}

Money cash_without_conversion(const State& state, Ratio leverage) {
  const Money liquid = equity(state, state.price) - receivables(state) - converted(state, convertible_cash(state, state.price));
  return std::min(liquid - required_equity(state, state.position, state.price, leverage), state.cash - state.payable);
}

}  // namespace tally::wishes
