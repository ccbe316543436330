// The files of RocksDB's write-ahead log, for syncs that take less. Internal to persistence.
//
// Where an append makes a file longer, its sync writes the new length and the places of new blocks, too. So zeros are written
// ahead, a good many appends at once, and records over them. What that costs: a log that was not closed has zeros at its end, and
// a power cut leaves other rests of a write than a short file (wal_end.hpp). While a database is opened neither is shown.
#pragma once

#include <rocksdb/file_system.h>

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "persistence/guarded_files.hpp"

namespace tally {

class WalFiles final : public rocksdb::FileSystemWrapper {
 public:
  WalFiles() : FileSystemWrapper(guarded_files()) {}
  const char* Name() const override { return "WalFiles"; }

  // From now on zeros are written ahead.
  void write_ahead() { ahead_ = true; }
  // The database has read its logs. What is read of them from now on is copied, as far as it is written.
  void opened();

  rocksdb::IOStatus NewWritableFile(const std::string& name, const rocksdb::FileOptions& options,
                                    std::unique_ptr<rocksdb::FSWritableFile>* file, rocksdb::IODebugContext* debug) override;
  rocksdb::IOStatus NewSequentialFile(const std::string& name, const rocksdb::FileOptions& options,
                                      std::unique_ptr<rocksdb::FSSequentialFile>* file, rocksdb::IODebugContext* debug) override;
  rocksdb::IOStatus GetFileSize(const std::string& name, const rocksdb::IOOptions& options, std::uint64_t* size,
                                rocksdb::IODebugContext* debug) override;

 private:
  class Written;
  class Shown;

  std::mutex mutex_;
  std::map<std::string, const Written*> written_;  // that are open
  bool opened_ = false;
  std::atomic<bool> ahead_{false};
};

}  // namespace tally
