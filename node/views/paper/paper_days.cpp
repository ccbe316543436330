// Restates a paper account's past end-of-day equity when a corporate action or payment is booked late or reversed.
#include "node/views/paper/paper_days.hpp"

#include "actors/rules/accounting/dated_changes.hpp"

namespace tally {

bool restate_paper_days(std::vector<PaperDay>& days, ProductId product, const LedgerChange& change) {
  bool changed = false;
  for (auto day = days.rbegin(); day != days.rend() && day->end > change.effective_at; ++day) {
    const auto subject_mark = day->marks.find(product), changed_mark = day->marks.find(change.product);
    if (subject_mark == day->marks.end()) continue;
    // A price from before a dividend or split already reflects that value, so the day needs no correction.
    const bool is_payment_or_conversion = change.row || change.kind < FactKind::exercise;
    if (subject_mark->second.at <= change.effective_at && is_payment_or_conversion) continue;
    PeriodMark mark = subject_mark->second;
    mark.price = changed_mark == day->marks.end() ? change.price : changed_mark->second.price;
    const Money value =
        accounting::past_value(mark, change.currency, change.cash + change.unpaid, change.quantity, change.multiplier);
    day->equity += value;
    changed = changed || value != Money{};
  }
  return changed;
}

}  // namespace tally
