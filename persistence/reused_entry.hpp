// Double buffer for reading journal entries in sequence. next() reuses the memory of the entry before the previous one, unless a
// reader still holds it.
#pragma once

#include <utility>

#include "persistence/journal.hpp"

namespace tally {

class ReusedEntry {
 public:
  Entry& next() {
    std::swap(entry_, previous_);
    if (!entry_ || entry_.use_count() > 1) entry_ = std::make_shared<Entry>();
    return *entry_;
  }
  EntryPtr shown() const { return entry_; }  // the entry that next() returned last

 private:
  std::shared_ptr<Entry> entry_, previous_;
};

}  // namespace tally
