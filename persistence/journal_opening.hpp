// Why a journal did not open, where that is not a bad offset of a log (JournalDamaged).
#pragma once

#include "persistence/journal.hpp"

namespace tally {

struct JournalLocked : JournalError {  // another process writes it
  using JournalError::JournalError;
};
using JournalHeld = JournalLocked;  // released name
struct JournalCorrupt : JournalError {  // what is stored is not what was written, in a place that belongs to no log
  using JournalError::JournalError;
};

}  // namespace tally
