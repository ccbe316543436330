// The fold that turns journal entries into the rows of a history index. Internal to node/views/history.
#pragma once

#include <span>

#include "node/views/history/database.hpp"
#include "persistence/journal.hpp"

namespace tally {

// `entries` continue the index without a gap. The caller holds a transaction. All state of the fold is in the database, so any
// process can continue where another one stopped.
void write_history_rows(IndexDatabase& database, std::span<const EntryPtr> entries);

}  // namespace tally
