#include "actors/subscription/completed_lot.hpp"

#include <algorithm>

namespace tally::wishes {
namespace {

bool holds_unwanted_lot(const State& state) { return unwanted(state) && closable(state, held(state)); }

void check_lot_later(const char* suffix, const Moment& moment, Outlet& out) {
  out(DeadlineSet{{Subscription::kind, moment.self},
                  std::string(completed_lot_deadline) + suffix,
                  moment.now + Subscription::flat_retry_max_ns});
}

}  // namespace

bool split_completes_lot(const State& state, const PositionsConverted& event, const ConvertedRow& row) {
  return event.ends_dust && (row.before != Quantity{} || event.reversal) && !closable(state, row.before) &&
         closable(state, row.after);
}

bool watch_completed_lot(const State& state, const PositionsConverted& event, const Moment& moment, Outlet& out) {
  const auto row = std::ranges::find(event.rows, SubscriptionId(moment.self), &ConvertedRow::subscription);
  if (row == event.rows.end() || !holds_unwanted_lot(state)) return false;
  const bool is_pooled = event.kind == FactKind::cash_in_lieu && !closable(state, row->before);
  if (!is_pooled && !split_completes_lot(state, event, *row) && !awaits_lot_sale(state)) return false;
  check_lot_later(works(state) ? ":again" : "", moment, out);
  return true;
}

void sell_completed_lot(const State& state, const Moment& moment, Outlet& out) {
  if (!holds_unwanted_lot(state)) return;
  if (state.withdrawal) return check_lot_later(":again", moment, out);
  retry_exit(state, moment, out);
}

}  // namespace tally::wishes
