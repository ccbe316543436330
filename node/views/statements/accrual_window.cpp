// An accrual window identifies events that are booked just after a day's end but belong to that day. This file has its rules for
// corrections, which do not belong to the day, and for the day's last fills, which do.
#include "node/views/statements/accrual_window.hpp"

#include "market/lots/ledger_changes.hpp"
#include "node/views/statements/period_ledger.hpp"

namespace tally {

bool AccrualWindow::is_correction(const Entry& entry) const {
  bool corrects = false;
  for (const Event& event : entry.events) {
    const Message& body = event.body;
    if (std::holds_alternative<DayAccrued>(body)) return false;
    const auto* fees = get_if<FeesAssessed>(&body);
    if (fees && fees->occasion == FeeOccasion::day_end) return false;
    corrects = corrects || (fees && fees->occasion == FeeOccasion::reversal) ||
               (is_recorded_ && std::holds_alternative<AccrualsRecorded>(body)) ||
               std::holds_alternative<ShortfallWrittenOff>(body);
  }
  return corrects;
}

// Returns whether the event is a fill of the day that has ended. After any other change of a position, no more fills are
// accepted, because lots are matched in order.
bool AccrualWindow::accept_fill(const Message& event) {
  if (const auto* fill = get_if<FillSplit>(&event); fill && fill->at < day_end_) return true;
  for_each_ledger_change(event, [this](const LedgerChange& change) {
    if (!change.row || changes_trading_pnl(line_of_row(change.kind, *change.row))) takes_fills_ = false;
  });
  return false;
}

}  // namespace tally
