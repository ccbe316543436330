// The closing marks in an account's journal, found without reading all of it again.
#pragma once

#include <functional>
#include <set>

#include "persistence/journal.hpp"

namespace tally {

// Visits those that were committed after entry `after`, in the journal's order. Returns the last visited entry, or `after`.
Offset for_each_closing(const Journal& journal, Symbol account, Offset after,
                        const std::function<void(const ClosingMarksRecorded&)>& visit);

// Visits only those that hold the newest day or a product's newest mark, in the journal's order. Days after `now` do not count.
void for_each_closing_in_force(const Journal& journal, Symbol account, Time now,
                               const std::function<void(const ClosingMarksRecorded&)>& visit);

// The times at which investors' capital moved. Statements value these and the ends of days.
std::set<Time> flow_times(const Journal& journal, Symbol account);

}  // namespace tally
