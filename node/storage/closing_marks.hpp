// Indexed access to the closing marks (end-of-day prices) in an account's journal, without rereading the whole journal.
#pragma once

#include <functional>
#include <set>

#include "persistence/journal.hpp"

namespace tally {

// Visits the records committed after entry `after`, in journal order. Returns the offset of the last one visited, or `after`.
Offset for_each_closing_marks(const Journal& journal, Symbol account, Offset after,
                              const std::function<void(const ClosingMarksRecorded&)>& visit);

// Visits only the records that hold the newest day or a product's newest mark, in journal order. Ignores days after `now`.
void for_each_current_closing_marks(const Journal& journal, Symbol account, Time now,
                                    const std::function<void(const ClosingMarksRecorded&)>& visit);

// The times of investors' capital flows. Statements need a valuation at these times and at each day end.
std::set<Time> flow_times(const Journal& journal, Symbol account);

}  // namespace tally
