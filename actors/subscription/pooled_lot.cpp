#include "actors/subscription/pooled_lot.hpp"

#include <algorithm>

#include "actors/rules/rule_changes.hpp"

namespace tally::wishes {
namespace {

bool holds_unwanted_lot(const State& state) { return unwanted(state) && closable(state, held(state)); }

void check_pooled_lot_later(const Moment& moment, Outlet& out) {
  out(DeadlineSet{{Subscription::kind, moment.self}, pooled_lot_deadline, moment.now + Subscription::flat_retry_max_ns});
}

}  // namespace

void watch_pooled_lot(const State& state, const PositionsConverted& event, const Moment& moment, Outlet& out) {
  if (!settles_fractions(moment.rules) || event.kind != FactKind::cash_in_lieu || !holds_unwanted_lot(state)) return;
  const auto own_row = std::ranges::find(event.rows, SubscriptionId(moment.self), &ConvertedRow::subscription);
  if (own_row != event.rows.end() && !closable(state, own_row->before)) check_pooled_lot_later(moment, out);
}

void sell_pooled_lot(const State& state, const Moment& moment, Outlet& out) {
  if (!holds_unwanted_lot(state)) return;
  if (state.withdrawal) return check_pooled_lot_later(moment, out);
  retry_exit(state, moment, out);
}

}  // namespace tally::wishes
