// Held while a journal is only read: RocksDB, which locks the same file to write, cannot open it meanwhile. Any number of readers
// hold it at once.
#pragma once

#include <filesystem>

namespace tally {

class ReadersLock {
 public:
  // Throws JournalLocked where a process writes there. Nothing is held where this user may not enter the file, or there is none:
  // a copy, or a place where nobody writes.
  explicit ReadersLock(const std::filesystem::path& journal_directory);
  ~ReadersLock();
  ReadersLock(const ReadersLock&) = delete;
  ReadersLock& operator=(const ReadersLock&) = delete;

 private:
  int file_ = -1;
};

}  // namespace tally
