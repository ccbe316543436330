// The closing marks in an account's journal, found without reading all of it again.
#pragma once

#include <functional>

#include "persistence/journal.hpp"

namespace tally {

// Visits those that were committed after entry `after`, in the journal's order. Returns the last visited entry, or `after`.
Offset for_each_closing(const Journal& journal, Symbol account, Offset after,
                        const std::function<void(const ClosingMarksRecorded&)>& visit);

}  // namespace tally
