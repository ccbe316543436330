// Buffers for reading entries in sequence. The second last entry's memory is reused unless a reader has kept it.
#pragma once

#include <utility>

#include "persistence/journal.hpp"

namespace tally {

class ReusedEntry {
 public:
  Entry& next() {
    std::swap(entry_, before_);
    if (!entry_ || entry_.use_count() > 1) entry_ = std::make_shared<Entry>();
    return *entry_;
  }
  EntryPtr shown() const { return entry_; }

 private:
  std::shared_ptr<Entry> entry_, before_;
};

}  // namespace tally
