// Collects the changes of one product's positions from the account's events, read from the newest to the oldest. A busted fill is
// skipped. If the assignment of a drift (a reconciliation break) has no date, it gets one from the earlier DriftDetected event.
#include "node/account/admission/position_trail.hpp"

#include <algorithm>

#include "actors/rules/accounting/dated_changes.hpp"

namespace tally {
namespace {

constexpr Offset backward_read_batch_size = 1'024;  // entries read at once

}  // namespace

void PositionTrail::take(const Entry& entry, const Message& event) {
  if (const auto* corrected = get_if<FillCorrected>(&event)) {  // before rules version 6, this event lacked the fill's time
    if (!corrected->price && !corrected->rows.empty()) busted_.emplace(corrected->order, corrected->execution);
    return;
  }
  if (const auto* found = get_if<DriftDetected>(&event)) {
    if (auto assignment = assigned_.extract(found->drift)) {
      assignment.mapped().when.first = found->origin ? found->origin->first_at : found->at;
      changes_.push_back(std::move(assignment.mapped()));
    }
    return;
  }
  const auto* fill = get_if<FillSplit>(&event);
  if (fill && fill->batch.product != product_) return;
  if (fill && !trades_.contains(fill->execution))
    for_each_ledger_change(event, [this](const LedgerChange& part) {
      if (part.quantity != Quantity{}) trades_[part.execution].push_back({part.subscription, part.quantity});
    });
  if (fill && busted_.contains({fill->order, fill->execution})) return;
  const auto* drift = get_if<DriftResolved>(&event);
  const bool is_undated = drift && drift->reverses == 0 && !drifts_.assigned.contains(drift->drift);
  for (const auto& change : accounting::dated_changes(event, entry.at, drifts_, [](std::uint64_t) { return std::nullopt; })) {
    if (change.product != product_ || change.quantity == Quantity{}) continue;
    const EffectiveTime when{change.at, entry.offset};
    if (!is_undated && (changes_.empty() || changes_.back().when != when)) changes_.push_back({when, {}});
    PositionChange& position_change = is_undated ? assigned_[drift->drift] : changes_.back();
    position_change.when = when;
    position_change.rows.push_back({change.subscription, change.quantity});
  }
}

std::vector<PositionChange> PositionTrail::changes() const {
  std::vector<PositionChange> sorted = changes_;
  std::ranges::stable_sort(sorted, std::greater{}, &PositionChange::when);
  return sorted;
}

const std::vector<DriftHolder>* PositionTrail::trade(const ExecutionId& execution) const {
  const auto found = trades_.find(execution);
  return found == trades_.end() ? nullptr : &found->second;
}

void for_each_entry_backwards(const Journal& journal, Symbol account, Offset end,
                              const std::function<bool(const Entry&)>& visit) {
  for (Offset to = end; to > 0;) {
    const Offset from = to - std::min(to, backward_read_batch_size) + 1;
    std::vector<Entry> entries;
    for_each_entry(journal, account, from, to, [&](const Entry& entry) { entries.push_back(entry); });
    if (!std::all_of(entries.rbegin(), entries.rend(), std::cref(visit))) return;
    to = from - 1;
  }
}

}  // namespace tally
