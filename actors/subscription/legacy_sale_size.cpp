// The size of a withdrawal's sale before rules version 10, which older journals need for their replay.
#include "actors/subscription/sale_size.hpp"
#include "actors/subscription/sizing.hpp"

namespace tally::wishes {
namespace {

// The number of lots that frees `short_by` if the broker's margin or the exposure price binds, or the product is foreign.
Int128 lots_by_required_equity(const State& state, Money short_by) {
  const Int128 per_lot = required_equity(state, state.lot, state.price, leverage_allowed(state)).units();
  return per_lot == 0 ? lots_max : (short_by.units() + per_lot - 1) / per_lot;
}

}  // namespace

Quantity legacy_sale_for_withdrawal(const State& state, Money short_by) {
  const Quantity all = abs(state.position);
  if (state.lot == Quantity{} || state.withdrawal->rounds + 1 >= Subscription::withdrawal_rounds_max) return all;
  const Int128 lot_notional = abs(notional(state.price, state.lot, state.multiplier)).units();
  if (lot_notional == 0) return all;
  const Int128 needed = scaled(short_by, leverage_allowed(state), Ratio::whole(1), Rounding::up).units();
  const bool plain = !state.foreign && !state.margin && !state.contract;
  const Int128 lots =
      plain ? needed / lot_notional + (needed % lot_notional == 0 ? 0 : 1) : lots_by_required_equity(state, short_by);
  if (lots >= all.units() / state.lot.units()) return all;
  return Quantity::from_units(lots * state.lot.units());
}

}  // namespace tally::wishes
