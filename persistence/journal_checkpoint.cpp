// The log as it is at one moment, beside a running node. RocksDB flushes what it has in memory first; what was written since then
// comes with the copied end of its write-ahead log, perhaps unsynced: whoever keeps a checkpoint copies it and syncs the copy.
#include <rocksdb/utilities/checkpoint.h>

#include "persistence/atomic_file.hpp"
#include "persistence/disk_space.hpp"
#include "persistence/journal_parts.hpp"

namespace tally {

std::map<Symbol, Offset> RocksDbJournal::checkpoint() const {
  static std::mutex one_at_a_time;   // whoever asked for the last one may have been killed meanwhile
  const std::lock_guard lock(one_at_a_time);
  const std::filesystem::path where = checkpoint_of(parts_->directory);
  std::map<Symbol, Offset> committed_before;
  parts_->each([&](Parts::Shard& shard) { committed_before[shard.log.name] = shard.log.committed(); });
  std::filesystem::remove_all(where);
  if (!has_room_to_flush(parts_->directory)) throw DiskFull(parts_->directory);   // a failed flush would end the node
  std::filesystem::create_directories(where);
  rocksdb::Checkpoint* made = nullptr;
  rocksdb::Status status = rocksdb::Checkpoint::Create(&parts_->log.db(), &made);
  const std::unique_ptr<rocksdb::Checkpoint> checkpoint(made);
  if (status.ok()) status = checkpoint->CreateCheckpoint((where / "data").string());
  if (!status.ok()) throw JournalError("cannot create a checkpoint of the journal: " + status.ToString());
  write_file_atomically(where / "JOURNAL", read_file(parts_->directory / "JOURNAL"));   // as it says by now
  return committed_before;
}

}  // namespace tally
