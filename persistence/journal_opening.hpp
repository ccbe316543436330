// Errors from opening a journal. Damage at a specific offset of a shard is reported as JournalDamaged instead.
#pragma once

#include "persistence/journal.hpp"

namespace tally {

struct JournalLocked : JournalError {  // another process is writing to the journal
  using JournalError::JournalError;
};
struct JournalCorrupt : JournalError {  // corrupt data outside any shard's log
  using JournalError::JournalError;
};

}  // namespace tally
