#include "node/account/position_trail.hpp"

#include <algorithm>

namespace tally {
namespace {

constexpr Offset history_piece = 1'024;  // entries read at once

std::vector<DriftHolder> holders_in(const std::vector<SplitRow>& rows) {
  std::vector<DriftHolder> holders;
  holders.reserve(rows.size());
  for (const SplitRow& row : rows)
    if (row.quantity != Quantity{}) holders.push_back({row.intent.subscription, row.quantity});
  return holders;
}

}  // namespace

void PositionTrail::take(const Entry& entry, const Message& event) {
  if (const auto* fill = std::get_if<FillSplit>(&event); fill && fill->batch.product == product_) {
    if (!busted_.contains({fill->order, fill->execution})) changes_.push_back({{fill->at, entry.offset}, holders_in(fill->rows)});
    trades_.try_emplace(fill->execution, holders_in(fill->rows));
  } else if (const auto* cross = std::get_if<InternalNettingSettled>(&event); cross && cross->batch.product == product_) {
    changes_.push_back({{entry.at, entry.offset}, holders_in(cross->rows)});
  } else if (const auto* corrected = std::get_if<FillCorrected>(&event); corrected && !corrected->price) {
    if (!corrected->rows.empty()) busted_.emplace(corrected->order, corrected->execution);
  } else if (const auto* converted = std::get_if<PositionsConverted>(&event)) {
    take_conversion(entry, *converted);
  } else if (const auto* settled = std::get_if<PositionsSettled>(&event); settled && settled->product == product_) {
    PositionChange& change = changes_.emplace_back(PositionChange{{settled->effective_at, entry.offset}, {}});
    for (const SettledRow& row : settled->rows) change.rows.push_back({row.subscription, row.quantity});
  } else if (const auto* resolved = std::get_if<DriftResolved>(&event)) {
    if (resolved->kind != DriftKind::position || resolved->product != product_ || !resolved->subscription) return;
    assigned_[resolved->drift] = {{resolved->at, entry.offset}, {{*resolved->subscription, resolved->quantity}}};
  } else if (const auto* found = std::get_if<DriftDetected>(&event)) {
    auto assignment = assigned_.extract(found->drift);  // an assigned position counts from the time of its own fact
    if (!assignment) return;
    assignment.mapped().when.first = found->origin ? found->origin->first_at : found->at;
    changes_.push_back(std::move(assignment.mapped()));
  }
}

void PositionTrail::take_conversion(const Entry& entry, const PositionsConverted& converted) {
  if (converted.product != product_ && converted.into != product_) return;
  PositionChange& change = changes_.emplace_back(PositionChange{{converted.effective_at, entry.offset}, {}});
  for (const ConvertedRow& row : converted.rows) {
    if (converted.product == product_)
      change.rows.push_back({row.subscription, row.after - row.before});
    else if (!row.receiver.empty())
      change.rows.push_back({row.receiver, row.delivered});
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
    const Offset from = to - std::min(to, history_piece) + 1;
    std::vector<Entry> entries;
    for_each_entry(journal, account, from, to, [&](const Entry& entry) { entries.push_back(entry); });
    if (!std::all_of(entries.rbegin(), entries.rend(), std::cref(visit))) return;
    to = from - 1;
  }
}

}  // namespace tally
