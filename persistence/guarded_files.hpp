// The file system beneath every RocksDB database of a journal. It guards against two defects of RocksDB. Internal to persistence.
//
// - RocksDB 7.8 aborts the process after a write to its info log has failed, as it does on a full disk. Here the info log drops
//   the lines that it cannot write.
// - RocksDB 9.10 loops forever if a flipped bit turns a record of a MANIFEST or WAL into a record of a recycled log. No database
//   here recycles logs, so such a record is presented with an unknown type and fails its checksum like any other damage.
#pragma once

#include <rocksdb/env.h>
#include <rocksdb/file_system.h>

#include <memory>

namespace tally {

std::shared_ptr<rocksdb::FileSystem> guarded_files();

// The default environment on top of guarded_files(). It lives as long as the process.
rocksdb::Env* guarded_environment();

}  // namespace tally
