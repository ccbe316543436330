// Cached summaries of the journal's beginning, so that a fact reads only the entries from about the start of its period.
//
// Summaries are dense near the journal's end and thin out with age. A reader starts at most half as far back again as it has to,
// plus 1,024 entries. A missing summary is rebuilt from the previous one, with the same result.
#pragma once

#include "actors/accounting/dated_changes.hpp"
#include "actors/tables/split_history.hpp"
#include "node/account/admission/position_history.hpp"

namespace tally {

struct LedgerVisitor {
  std::function<void(const accounting::DatedChange&, Time booked_at)> change;
  std::function<void(const PeriodMark&)> mark;
};

// Turns the account's entries, in order, into dated changes and marks.
struct DatedLedger {
  LedgerPositions sums{};
  std::map<ProductId, SplitHistory> splits{};
  std::map<std::uint64_t, std::optional<Time>> pay_dates{};
  Time day_end{};
  std::set<Time> waiting{};  // days without their closing marks

  void take(const Entry& entry, const LedgerVisitor& visit);
};

// The entries up to `ledger.sums.through`. For a period that starts after the last of them, its changes and marks are equivalent
// to theirs.
struct LedgerSummary {
  DatedLedger ledger{};
  std::vector<std::pair<accounting::DatedChange, Time>> changes{};  // with the time of booking
  std::vector<PeriodMark> marks{};

  void replay(const LedgerVisitor& visit) const;
};

// The newest summary that ends by entry `end`, at a time before `before`. It may be the empty one.
LedgerSummary ledger_summary(const Journal& journal, Symbol account, Offset end, Time before);

// A mark without an exchange rate keeps the known one.
void keep_newer_mark(PeriodMark& known, PeriodMark mark);

}  // namespace tally
