// Cached summaries of journal prefixes. With them, booking a backdated payment or corporate action reads only the entries from
// about the start of its period.
//
// Summaries are dense near the end of the journal and sparser further back. A reader reads at most 1.5 times the entries that it
// needs, plus 1,024. A missing summary is rebuilt from the previous one, with the same result.
#pragma once

#include "actors/rules/accounting/dated_changes.hpp"
#include "actors/rules/tables/split_history.hpp"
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

  void apply(const Entry& entry, const LedgerVisitor& visit);
};

// A summary of the entries up to `ledger.sums.through`. For any period that starts after those entries, replaying the summary is
// equivalent to reading them.
struct LedgerSummary {
  DatedLedger ledger{};
  std::vector<std::pair<accounting::DatedChange, Time>> changes{};  // with the time of booking
  std::vector<PeriodMark> marks{};

  void replay(const LedgerVisitor& visit) const;
};

// Returns the newest summary whose last entry is at or before offset `end` and earlier than `before`, or an empty summary.
LedgerSummary ledger_summary(const Journal& journal, Symbol account, Offset end, Time before);

// Replaces `known` if `mark` is newer. If `mark` has no exchange rate, the known rate is kept.
void keep_newer_mark(PeriodMark& known, PeriodMark mark);

}  // namespace tally
