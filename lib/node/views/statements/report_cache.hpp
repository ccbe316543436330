// The states of a report that follows the whole journal, in files of the journal's cache: the newest one, and up to eight older
// checkpoints. A value date invalidates only the states after it, so the report resumes from a checkpoint before that date.
//
// Each span of 4, 16, 64 and 256 days has checkpoints at its last two multiples.
#pragma once

#include "node/views/statements/reports.hpp"
#include "node/storage/cached_fold.hpp"
#include "node/views/account_books.hpp"

namespace tally {

using ReportSlots = std::vector<std::string>;
inline constexpr const char* newest_report_slot = "";

// The slots for the state at `now`, if the next entry is at `next` and the journal ends at `newest`. Mostly there are none.
ReportSlots checkpoint_slots(Time now, Time next, Time newest);

struct ReportCache {
  const ReportSource& source;
  std::string name;  // as for CachedRows
  const ValueDates& dates;

  // Offers the valid states, newest first, until `take` returns true. It may refuse one by throwing StoredError.
  bool resume(const std::function<bool(const kept_fold::Row&)>& take) const;
  // The state has passed the value dates from the account's `start` until before `now`.
  void save(const ReportSlots& slots, Time start, Time now, const kept_fold::Row& state) const;
};

}  // namespace tally
