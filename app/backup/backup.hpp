// A backup of a data directory: its log as it was at one moment, and the files beside it that a node needs. Layout:
// docs/internals/formats/backup.md; step by step: docs/operations.md#backup-and-restore.
//
// A backup holds no identity and no promises: whatever is restored from it is a new node with a log of its own, which no node of
// the old one hears. So it may be restored while the old nodes live, and as often as one likes.
#pragma once

#include <filesystem>
#include <vector>

#include "messages/ids.hpp"
#include "node/config/data_directory.hpp"
#include "node/storage/recovery_key.hpp"

namespace tally {

struct BackupReport {
  struct Shard {
    Symbol name;
    Offset end = 0;
  };
  std::vector<Shard> shards;
  std::size_t files = 0;
  std::uint64_t bytes = 0;
  std::string copy{};   // the name and time of the incremental copy that was restored
};

// Beside a running node, or of a directory that no node runs on. Returns when the copy is synced and was verified. Throws
// CommandFailed: exit_refused
// (`to` is not empty, no room), exit_busy (another backup is under way), exit_differs (what was copied is not sound).
// If the node has a recovery key, the backup is a series with one encrypted copy.
BackupReport make_backup(const DataDirectory& data, const std::filesystem::path& to);

// Makes `data` a directory that a node can be started on. Throws CommandFailed: exit_not_found (no finished backup), exit_refused
// (`data` is not empty, no room), exit_differs (the backup is damaged).
// `from` is a full backup, or a folder of incremental copies from which chosen_copy() selects. The restored node keeps
// `key` and the folder of the automatic backups.
BackupReport restore_backup(const std::filesystem::path& from, const DataDirectory& data, const std::string& copy_name = {},
                            const RecoveryKey& key = {});

// The files that every backup copies after the journal, if they exist.
std::vector<std::filesystem::path> files_beside_journal(const DataDirectory& data, const std::vector<Symbol>& shards);
// The content of such a file. Without a key, it lacks the secrets of omitted_secrets.hpp.
std::string content_to_back_up(const DataDirectory& data, const std::filesystem::path& file, const RecoveryKey& key);
// Throws CommandFailed (exit_refused) if the disk of `where` is full, or if writing there would use the node's reserve.
void require_backup_room(const DataDirectory& data, const std::filesystem::path& where);

}  // namespace tally
