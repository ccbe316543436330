// A cached index of the account's fills, so that looking up an old or unknown fill does not scan the whole journal.
#pragma once

#include "persistence/journal.hpp"

namespace tally {

// The entries up to `end` that may hold an OrderFilled or a FillSplit with this execution id, newest first.
std::vector<EntryPtr> entries_with_trade(const Journal& journal, Symbol account, const ExecutionId& execution, Offset end);

}  // namespace tally
