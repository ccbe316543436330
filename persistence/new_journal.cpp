// Creates a journal atomically for an import or a restore. It is filled in a staging directory, and then moved into place.
#include "persistence/new_journal.hpp"

#include <algorithm>

#include "persistence/replication/recovery.hpp"
#include "persistence/rocksdb_journal.hpp"
#include "persistence/staged_directory.hpp"

namespace tally {

namespace fs = std::filesystem;

namespace {

// The NODE file, which holds the node's ID, may exist before the journal does.
bool holds_unexpected_files(const fs::path& directory) {
  if (!fs::exists(directory)) return false;
  return std::any_of(fs::directory_iterator(directory), fs::directory_iterator(),
                     [](const fs::directory_entry& file) { return file.path().filename() != "NODE"; });
}

}  // namespace

void make_journal(const fs::path& directory, const std::function<void(Journal&)>& fill) {
  const bool has_journal = fs::exists(directory / "JOURNAL");
  if (!has_journal && holds_unexpected_files(directory))
    throw DirectoryTaken(directory.string() +
                         " is not empty and has no JOURNAL file. Move its files away, or choose another directory");
  StagedDirectory staged(directory, {.replaces = true, .shared = false});
  if (has_journal) {
    const RocksDbJournal existing(directory);
    for (const replication::ReplicaStatus& replica : existing.replicas())
      throw JournalError("the journal already has entries for shard " + std::string(replica.shard.text()) +
                         ". Use an empty data directory");
  }
  if (fs::exists(directory / "NODE")) fs::copy_file(directory / "NODE", staged.path() / "NODE");
  {
    RocksDbJournal journal(staged.path());
    fill(journal);
    for (const Symbol shard : journal.shards()) journal.wait_committed(shard, journal.end(shard));
  }
  // Starts a new generation, so that future order IDs cannot repeat those of the original journal.
  replication::recover_alone(staged.path());
  staged.commit();
}

}  // namespace tally
