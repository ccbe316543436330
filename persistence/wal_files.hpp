// Preallocated files for RocksDB's write-ahead log, which make syncs faster. Internal to persistence.
//
// Syncing an append also writes the file's length and block map. Zeros are therefore written ahead for many appends, and records
// overwrite them. A log that was not closed then ends in zeros, and a power cut can leave parts of a write (wal_end.hpp). Both
// are hidden while the database is being opened.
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

  // Enables preallocation.
  void write_ahead() { preallocates_ = true; }
  // Call it once the database has read its logs. Later reads are for copies, and end at the written length.
  void opened();

  rocksdb::IOStatus NewWritableFile(const std::string& name, const rocksdb::FileOptions& options,
                                    std::unique_ptr<rocksdb::FSWritableFile>* file, rocksdb::IODebugContext* debug) override;
  rocksdb::IOStatus NewSequentialFile(const std::string& name, const rocksdb::FileOptions& options,
                                      std::unique_ptr<rocksdb::FSSequentialFile>* file, rocksdb::IODebugContext* debug) override;
  rocksdb::IOStatus GetFileSize(const std::string& name, const rocksdb::IOOptions& options, std::uint64_t* size,
                                rocksdb::IODebugContext* debug) override;

 private:
  class WalWriter;
  class WalReader;

  std::mutex mutex_;
  std::map<std::string, const WalWriter*> writers_;  // the files open for writing, by name
  bool opened_ = false;
  std::atomic<bool> preallocates_{false};
};

}  // namespace tally
