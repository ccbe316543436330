// The startup gate. After a start, the account opens no positions until a reconciliation enables ("arms") trading. That
// reconciliation must be clean, or find only breaks that were already known before the restart.
#include "actors/risk_authority/arming.hpp"

#include <algorithm>

#include "actors/risk_authority/exposure.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "actors/rules/old_journals.hpp"

namespace tally {
namespace {

// Up to 0.1 % of equity may be newly missing, so that a fee charged during a restart does not stop trading.
Money new_missing_cash_max(const RiskState& state) { return Money::from_units(std::max(equity(state), Money{}).units() / 1'000); }

bool finds_only_known_breaks(const RiskState& state, const ReconciliationCompleted& completed) {
  const RiskBreaks& breaks = state.prices.breaks;
  const Money missing = completed.cash ? breaks.missing_cash : std::max(breaks.missing_cash, completed.unproven);
  if (!breaks.known || missing > breaks.known->cash + new_missing_cash_max(state)) return false;
  std::uint64_t known_break_count = breaks.missing_cash > Money{} ? 1 : 0;
  for (const ProductId product : breaks.known->products)
    known_break_count += state.products.at(product).drift != Quantity{} ? 1 : 0;
  return completed.differences <= known_break_count;
}

}  // namespace

void disarm_at_start(RiskState& state, const ShardStarted& started) {
  RiskBreaks& breaks = state.prices.breaks;
  const bool is_restored = started.generation != 0 && started.generation != breaks.generation;
  if (is_restored) breaks.generation = started.generation;
  if (is_restored || !trades_with_known_breaks(started.rules)) {
    breaks.known.reset();
  } else if (state.armed) {
    breaks.known = KnownBreaks{breaks.missing_cash + breaks.awaited_cash};
    for (const auto& [id, product] : state.products)
      if (product.drift != Quantity{}) breaks.known->products.insert(id);
  }
  state.armed = false;
}

void arm_if_reconciled(RiskState& state, const ReconciliationCompleted& completed) {
  RiskBreaks& breaks = state.prices.breaks;
  if (completed.cash) {
    breaks.missing_cash = completed.cash->missing;
    breaks.awaited_cash = completed.cash->awaited;
  } else if (!completed.cash_skipped) {  // while positions differ, only the whole deficit is known
    breaks.awaited_cash = std::max(completed.unproven - breaks.missing_cash, Money{});
  }
  if (breaks.restoring || (!completed.clean && !finds_only_known_breaks(state, completed))) return;
  state.armed = true;
  breaks.known.reset();
}

void RiskAuthority::evolve(State& state, const RestoreBegan&) {
  state.prices.breaks.restoring = true;
  state.armed = false;
}

// It comes with a clean reconciliation.
void RiskAuthority::evolve(State& state, const RestoreEnded&) {
  state.prices.breaks.restoring = false;
  state.armed = true;
}

}  // namespace tally
