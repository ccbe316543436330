#include "actors/reconciliation/selftest_fills.hpp"

#include <algorithm>

#include "actors/reconciliation/fact.hpp"
#include "actors/reconciliation/requests.hpp"
#include "actors/rules/old_journals.hpp"

namespace tally {
namespace reconciling {

bool is_selftest_fill(const ReconciliationState& state, const VenueFactReported& report) {
  return books_selftest(state.rules) && report.cause == selftest_cause;
}

void add_selftest_fill(ReconciliationState& state, const VenueFactReported& fill) {
  if (state.facts.find({{}, fact_key(fill)})) return;
  state.facts.remember({{}, fact_key(fill)}, std::max(fill.at, state.asked_at), {});
  const bool is_fee_in_other_asset = fill.product.empty() && !fill.currency.empty();
  if (is_fee_in_other_asset || state.investors.empty()) return;  // without an investor, it is part of the opening balance
  ComparedPosition& position = state.positions[fill.product];
  SelftestFills& sum = state.selftest[fill.product];
  sum.quantity += fill.quantity;
  sum.cash += fill.amount - notional(fill.price, fill.quantity, position.multiplier);
  if (fill.price != Price{}) sum.price = fill.price;
  if (fill.quantity <= Quantity{} || position.lot <= Quantity{}) return;
  ++position.remainder.fees_in_kind;  // allows for the rounding of its fee
  sum.dust_max += Quantity::from_units(fill.quantity.units() % position.lot.units());
}

void settle_selftest(const ReconciliationState& state, const Moment& moment, Output& out) {
  for (const auto& [product, sum] : state.selftest) {
    const ComparedPosition& position = state.positions.at(product);
    // Each fee was rounded up to nine decimals, so the test may seem to have sold a fraction of a lot too much.
    const Quantity unclosed = -position.lot < sum.quantity && sum.quantity <= sum.dust_max ? Quantity{} : sum.quantity;
    out(SelftestSettled{product, sum.cash + notional(sum.price, unclosed, position.multiplier), position.currency,
                        std::max(sum.quantity - unclosed, Quantity{}), unclosed, moment.now});
  }
  set_deadline(numbered("retry", state.request->number), 0, moment, out);
}

// An exchange can convert the dust, and a manual sale of everything includes it.
void deduct_selftest_dust(ReconciliationState& state) {
  // The rest must still be a multiple of the unit in which the broker shows balances, to count as rounded.
  const Int128 unit = std::max<Int128>(state.balance_rounding.units() / Multiplier::ratio_one, 1);
  for (auto& [product, position] : state.positions) {
    if (!position.moved && position.reported == position.ours) position.selftest_dust = {};
    position.selftest_dust = std::clamp(position.reported, Quantity{}, position.selftest_dust);
    position.reported -= Quantity::from_units(position.selftest_dust.units() / unit * unit);
  }
}

}  // namespace reconciling

void Reconciliation::evolve(State& state, const SelftestSettled& settled) {
  ComparedPosition& position = state.positions[settled.product];
  position.selftest_dust += settled.dust;
  position.unassigned += settled.unclosed;
  position.unassigned_cash -= notional(state.selftest[settled.product].price, settled.unclosed, position.multiplier);
  state.selftest.erase(settled.product);
}

}  // namespace tally
