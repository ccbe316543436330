// A shared lock for reading a journal. RocksDB locks the same file, so it cannot open the journal for writing meanwhile.
#pragma once

#include <filesystem>

namespace tally {

class ReadersLock {
 public:
  // Throws JournalLocked if a process is writing. No lock is taken if the file is missing or inaccessible, as in a copy.
  explicit ReadersLock(const std::filesystem::path& journal_directory);
  ~ReadersLock();
  ReadersLock(const ReadersLock&) = delete;
  ReadersLock& operator=(const ReadersLock&) = delete;

 private:
  int file_ = -1;
};

}  // namespace tally
