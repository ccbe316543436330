// Reconstructs who held a product at a past time, by undoing the later ledger changes in the current positions.
#include "node/account/admission/position_history.hpp"

#include <algorithm>

#include "market/lots/ledger_changes.hpp"
#include "actors/treasury/valuation.hpp"
#include "node/account/admission/ledger_summary.hpp"

namespace tally {
namespace {

constexpr std::int64_t past_mark_age_max_ns = 4 * ns_per_day;  // a long weekend

}  // namespace

std::vector<FactHolder> PositionHistory::holders_at(Time at) const {
  std::map<SubscriptionId, Quantity> positions = present;
  for (const PositionChange& change : changes)
    if (change.when.first >= at)
      for (const DriftHolder& row : change.rows) positions[row.subscription] -= row.position;
  std::vector<FactHolder> holders;
  for (const auto& [subscription, position] : positions)
    if (position != Quantity{}) holders.push_back({owners.at(subscription), subscription, position});
  sort_holders(holders);
  return holders;
}

void LedgerPositions::apply(const Message& event) {
  if (const auto* added = get_if<SubscriptionUpdated>(&event)) owners.try_emplace(added->subscription, added->investor);
  if (const auto* found = get_if<DriftDetected>(&event)) accounting::record_drift(drifts, *found);
  if (const auto* resolved = get_if<DriftResolved>(&event)) accounting::record_drift(drifts, *resolved);
  for_each_ledger_change(event, [this](const LedgerChange& change) {
    if (!change.moves_position()) return;
    auto& held = positions[change.product];
    const auto [position, is_new] = held.try_emplace(change.subscription);
    if (is_new) owners.try_emplace(change.subscription, change.investor);
    position->second += change.quantity;
    if (position->second == Quantity{}) held.erase(position);
  });
}

LedgerPositions ledger_positions(AdmissionContext& context) {
  const auto apply = [](LedgerPositions& sums, const Entry& entry) {
    sums.through = entry.offset;
    for (const Event& event : entry.events) sums.apply(event.body);
  };
  LedgerPositions totals = ledger_summary(*context.journal, context.account, context.history_end(), Time{INT64_MAX}).ledger.sums;
  for_each_entry(*context.journal, context.account, totals.through + 1, context.history_end(),
                 [&](const Entry& entry) { apply(totals, entry); });
  for (const Entry& entry : context.unrecorded) apply(totals, entry);
  return totals;
}

void for_each_entry_backwards(AdmissionContext& context, const std::function<bool(const Entry&)>& visit) {
  if (std::all_of(context.unrecorded.rbegin(), context.unrecorded.rend(), std::cref(visit)))
    for_each_entry_backwards(*context.journal, context.account, context.history_end(), visit);
}

PositionHistory position_history(AdmissionContext& context, ProductId product, Time since) {
  if (context.positions) return context.positions(product);
  LedgerPositions sums = ledger_positions(context);
  PositionHistory history{std::move(sums.owners), std::move(sums.positions[product])};
  PositionTrail trail(product, std::move(sums.drifts));
  const auto on_mark = [&](const PeriodMark& mark) {
    const bool fits = mark.product == product && mark.at <= since && mark.at + past_mark_age_max_ns >= since;
    if (fits && (!history.mark || history.mark->at < mark.at)) history.mark = mark;
  };
  for_each_entry_backwards(context, [&](const Entry& entry) {
    for (auto event = entry.events.rbegin(); event != entry.events.rend(); ++event) {
      trail.take(entry, event->body);
      for_each_mark(event->body, std::cref(on_mark));
      // Marks journaled after a split are already split-adjusted.
      const auto* split = get_if<PositionsConverted>(&event->body);
      if (split && split->kind == FactKind::split && split->product == product && history.mark &&
          history.mark->at <= split->effective_at)
        history.mark.reset();
    }
    return entry.at + (history.mark ? venue_clock_lead_ns : past_mark_age_max_ns) >= since;
  });
  history.changes = trail.changes();
  return history;
}

void for_each_mark(const Message& event, const std::function<void(const PeriodMark&)>& visit) {
  const auto visit_if_set = [&](const auto& mark) {
    if (mark.price != Price{} || mark.at != Time{})
      visit({mark.product, mark.at, mark.price, mark.rate ? mark.rate->price : Price{}});
  };
  if (const auto* captured = get_if<MarkCaptured>(&event)) visit_if_set(*captured);
  if (const auto* reached = get_if<PriceReached>(&event)) visit_if_set(*reached);
  if (const auto* close = get_if<ClosingMarksRecorded>(&event)) std::ranges::for_each(close->marks, visit_if_set);
}

}  // namespace tally
