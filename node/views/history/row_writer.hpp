// Converts journal entries into the rows of the history index. Internal to node/views/history.
#pragma once

#include <span>

#include "node/views/history/database.hpp"
#include "persistence/journal.hpp"

namespace tally {

// `entries` must continue the index without a gap, and the caller must hold a transaction. All state is in the database, so any
// process can continue where another one stopped.
void write_history_rows(IndexDatabase& database, std::span<const EntryPtr> entries);

}  // namespace tally
