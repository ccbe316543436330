// Cache files for the state of a report that reads the whole journal: the newest state, and up to eight older checkpoints. A
// backdated cash flow (a value date) invalidates only the states after it, so the report resumes from an earlier checkpoint.
//
// For each interval of 4, 16, 64 and 256 days, checkpoints are kept at its last two multiples.
#pragma once

#include "node/views/statements/reports.hpp"
#include "node/storage/cached_fold.hpp"
#include "node/views/account_books.hpp"

namespace tally {

using ReportSlots = std::vector<std::string>;  // a slot is the name prefix of one cache file
inline constexpr const char* newest_report_slot = "";

// Returns the slots in which to save the state at `now`, if the next entry is at `next` and the journal ends at `newest`. Usually
// empty.
ReportSlots checkpoint_slots(Time now, Time next, Time newest);

struct ReportCache {
  const ReportSource& source;
  std::string name;  // the name and version of the cached computation, as in CachedRows
  const ValueDates& dates;

  // Offers the valid states, newest first, until `try_restore` returns true. It may refuse one by throwing StoredError.
  bool resume(const std::function<bool(const kept_fold::Row&)>& try_restore) const;
  // Saves a state that has processed the value dates in [start, now), where `start` is the account's start.
  void save(const ReportSlots& slots, Time start, Time now, const kept_fold::Row& state) const;
};

}  // namespace tally
