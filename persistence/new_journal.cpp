#include "persistence/new_journal.hpp"

#include <algorithm>

#include "persistence/replication/recovery.hpp"
#include "persistence/rocksdb_journal.hpp"
#include "persistence/staged_directory.hpp"

namespace tally {

namespace fs = std::filesystem;

namespace {

// A node's id may be there before its journal.
bool holds_strange_files(const fs::path& directory) {
  if (!fs::exists(directory)) return false;
  return std::any_of(fs::directory_iterator(directory), fs::directory_iterator(),
                     [](const fs::directory_entry& file) { return file.path().filename() != "NODE"; });
}

}  // namespace

void make_journal(const fs::path& directory, const std::function<void(Journal&)>& fill) {
  const bool there = fs::exists(directory / "JOURNAL");
  if (!there && holds_strange_files(directory))
    throw DirectoryTaken(directory.string() +
                         " is not empty and has no JOURNAL file. Move its files away, or choose another directory");
  StagedDirectory staged(directory, {.replaces = true, .shared = false});
  if (there) {
    const RocksDbJournal before(directory);
    for (const replication::ReplicaStatus& replica : before.replicas())
      throw JournalError("the journal already has entries for shard " + std::string(replica.shard.text()) +
                         ". Use an empty data directory");
  }
  if (fs::exists(directory / "NODE")) fs::copy_file(directory / "NODE", staged.path() / "NODE");
  {
    RocksDbJournal journal(staged.path());
    fill(journal);
    for (const Symbol shard : journal.shards()) journal.wait_committed(shard, journal.end(shard));
  }
  replication::recover_alone(staged.path());  // it had another life: its next orders have ids that nobody there has seen
  staged.commit();
}

}  // namespace tally
