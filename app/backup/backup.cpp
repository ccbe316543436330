#include "app/backup/backup.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <boost/json.hpp>
#include <map>

#include "actors/host/live/time_authority.hpp"
#include "app/backtest/config/config_broker.hpp"
#include "app/backup/backup_copy.hpp"
#include "app/backup/backup_folder.hpp"
#include "app/backup/incremental_backup.hpp"
#include "app/backup/omitted_secrets.hpp"
#include "app/backup/summed_files.hpp"
#include "app/notify/alert_reader.hpp"
#include "node/core/shard_names.hpp"
#include "node/storage/served_time.hpp"
#include "app/setup/account_draft.hpp"
#include "files/time_text.hpp"
#include "node/core/control/control_client.hpp"
#include "app/exit_code.hpp"
#include "node/account/access/node_access.hpp"
#include "node/storage/own_journal.hpp"
#include "node/config/profile_in_force.hpp"
#include "node/views/topics/topic_files.hpp"
#include "node/storage/users/user_log.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/disk_space.hpp"
#include "persistence/open_file.hpp"
#include "persistence/private_directory.hpp"
#include "persistence/replication/recovery.hpp"
#include "persistence/rocksdb_journal.hpp"
#include "persistence/staged_directory.hpp"
#include "persistence/verify.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;
namespace json = boost::json;

constexpr const char* log_name = "checkpoint";     // not "journal": nobody shall start a node on a backup

using Committed = std::map<Symbol, Offset>;
using Sums = std::map<std::string, std::string>;

// One backup of a directory at a time: there is one checkpoint. Let go by the kernel where the process is killed.
OpenFile only_backup(const DataDirectory& data) {
  OpenFile held(data.journal(), O_RDONLY | O_DIRECTORY);
  if (!held.try_lock())
    throw CommandFailed(exit_busy, "another backup of " + data.path.string() + " is in progress. Retry when it has finished.");
  return held;
}

// By the node that has the log open, or, where none runs, by opening it for a moment.
Committed make_checkpoint(const DataDirectory& data) {
  if (!open_whole_journal({data.path, {}}).running) return open_own_journal(data, 0)->checkpoint();
  auto node = ControlClient::connect(data.socket());
  if (!node) throw CommandFailed(exit_busy, "lost the connection to the node during the backup. Run the backup again.");
  Committed committed;
  const json::object said = node->ask({{"op", "checkpoint"}});
  for (const auto& [shard, offset] : said.at("committed").as_object()) committed[Symbol(shard)] = offset.to_number<Offset>();
  return committed;
}

// What the directory's accounts want to stay free on its disk.
std::uint64_t reserve_of(const DataDirectory& data) {
  std::vector<fs::path> profiles{data.profile()};
  for (const Symbol account : accounts_kept(data)) profiles.push_back(data.account_profile(account));
  std::uint64_t megabytes = 0;
  for (const fs::path& profile : profiles) {
    try {
      if (fs::exists(profile)) megabytes = std::max(megabytes, read_profile(profile).storage.disk_reserve_mb);
    } catch (const ProfileError&) {  // an invalid edit must not prevent a backup
      megabytes = std::max(megabytes, StorageSettings{}.disk_reserve_mb);
    }
  }
  return megabytes << 20;
}

std::vector<fs::path> files_in(const fs::path& directory) {
  std::vector<fs::path> files;
  for (const fs::directory_entry& file : fs::recursive_directory_iterator(directory))
    if (file.is_regular_file()) files.push_back(file.path().lexically_relative(directory));
  std::sort(files.begin(), files.end());
  return files;
}

void require_free_bytes(const fs::path& where, std::uint64_t bytes, std::uint64_t reserve) {
  bytes += std::uint64_t{1} << 20;   // what is written about them
  const fs::space_info space = fs::space(where);
  const std::uint64_t free = space.available;
  if (space.capacity == 0 || free >= bytes + reserve) return;   // some network shares report no size
  throw CommandFailed(exit_refused,
                      "not enough disk space: " + std::to_string(bytes >> 20) + " MiB needed, " + std::to_string(free >> 20) +
                          " MiB free" +
                          (reserve > 0 ? ", including the node's reserve of " + std::to_string(reserve >> 20) + " MiB" : "") +
                              ". Free some space or choose another disk.");
}

void require_room(const fs::path& directory, const fs::path& where, const std::vector<fs::path>& files, std::uint64_t reserve) {
  std::uint64_t bytes = 0;
  for (const fs::path& file : files) bytes += fs::file_size(directory / file);
  require_free_bytes(where, bytes, reserve);
}

// A disk that fills up meanwhile is a refusal, too: nothing is left of what was begun.
template <class Does>
auto refused_where_full(Does does) {
  try {
    return does();
  } catch (const std::system_error& error) {
    if (error.code() == std::errc::permission_denied)
      throw CommandFailed(exit_failed, error.what() + std::string(". Choose a folder of your own, or make this one yours with "
                                                                  "`sudo mkdir -p FOLDER && sudo chown -R $USER FOLDER`."));
    const bool full = error.code() == std::errc::no_space_on_device;
    throw CommandFailed(full ? exit_refused : exit_failed, error.what());
  } catch (const DiskFull&) {
    throw;
  } catch (const JournalError& error) {
    throw CommandFailed(exit_failed, error.what());
  }
}

// Copies `parts` of a journal directory or of its checkpoint.
void copy_log(const DataDirectory& data, const fs::path& from, const std::vector<fs::path>& parts, const fs::path& to,
              SummedFiles& files) {
  require_room(from, to, parts, on_one_disk(to, data.path) ? reserve_of(data) : 0);
  for (const fs::path& part : parts) files.copy(from / part, to, log_name / part);
}

Committed copy_checkpoint(const DataDirectory& data, const fs::path& to, SummedFiles& files) {
  Committed committed = make_checkpoint(data);
  const fs::path checkpoint = RocksDbJournal::checkpoint_of(data.journal());
  copy_log(data, checkpoint, files_in(checkpoint), to, files);
  fs::remove_all(checkpoint);
  return committed;
}

// For a disk that has no room for a checkpoint. No node can start during the copy. If a running node changes the files in the
// meantime, the verification of the copy fails.
Committed copy_in_place(const DataDirectory& data, const fs::path& to, SummedFiles& files) {
  const OpenedJournal opened = open_whole_journal({data.path, {}});
  Committed committed;
  for (const Symbol shard : opened.journal->shards()) committed[shard] = opened.journal->committed(shard);
  std::vector<fs::path> parts{"JOURNAL"};
  for (const fs::path& file : files_in(data.journal() / "data"))
    if (file != "LOCK") parts.push_back("data" / file);
  copy_log(data, data.journal(), parts, to, files);
  return committed;
}

BackupReport verified(const fs::path& journal, const Committed& at_least) {
  const VerifyReport found = verify(journal, JournalOwner::nobody);
  BackupReport report;
  for (const ShardReport& shard : found.shards) {
    if (shard.first_bad)
      throw CommandFailed(exit_differs,
                          "the copy failed verification: " + std::string(shard.name.text()) + " is damaged at offset " +
                              std::to_string(*shard.first_bad) + ": " + shard.why + ". Run `tally journal verify` on the "
                                  "source.");
    report.shards.push_back({shard.name, shard.end});
  }
  if (!found.sound()) throw CommandFailed(exit_differs, "the copy failed verification: " + found.trouble + ". Run `tally "
                                          "journal verify` on the source.");
  for (const auto& [name, offset] : at_least) {
    const auto shard =
        std::find_if(report.shards.begin(), report.shards.end(), [&](const auto& one) { return one.name == name; });
    if (offset > 0 && (shard == report.shards.end() || shard->end < offset))
      throw CommandFailed(exit_differs,
                          "the copy failed verification: " + std::string(name.text()) + " ends before journal entry " +
                              std::to_string(offset) + ". Run the command again.");
  }
  return report;
}

BackupReport write_full_backup(const DataDirectory& data, const fs::path& to) {
  SummedFiles files;
  const auto take = [&](const fs::path& file) {
    if (fs::exists(file)) files.write(to, file.lexically_relative(data.path), content_to_back_up(data, file, {}));
  };
  take(cursors_file(data));   // before the log: what a consumer has done with is in it
  const Committed committed = has_room_to_flush(data.journal()) ? copy_checkpoint(data, to, files) : copy_in_place(data, to, files);
  std::vector<Symbol> shards;
  for (const auto& [shard, offset] : committed) shards.push_back(shard);
  for (const fs::path& file : files_beside_journal(data, shards)) take(file);
  BackupReport report = verified(to / log_name, committed);
  files.write(to, BackupNote::file_name, backup_note_text({wall_clock(), committed, backup_folder_of(data)}));
  files.write_list(to);
  report.files = files.count();
  report.bytes = files.bytes();
  return report;
}

// They tell a restored node which parts of a profile are edits.
fs::path baselines_in_backup(const DataDirectory& data, Symbol account) {
  return ConfigDirectory(data, account).profile_baselines().lexically_relative(fs::absolute(data.path));
}

// An existing directory keeps its owner, so root can restore for the service's user.
void move_in(const DataDirectory& restored, const DataDirectory& data) {
  struct stat owner {};
  const bool as_root = ::geteuid() == 0 && ::stat(data.path.c_str(), &owner) == 0 && owner.st_uid != 0;
  const auto finish = [&](const fs::path& file) {
    OpenFile(file, O_RDONLY).sync();
    if (as_root && ::lchown(file.c_str(), owner.st_uid, owner.st_gid) != 0)
      throw std::system_error(errno, std::generic_category(), file.string());
  };
  for (const fs::directory_entry& file : fs::recursive_directory_iterator(restored.path)) finish(file.path());
  finish(restored.path);
  const AsOwnerOf as_owner(data.path);
  make_private_directory(data.path);
  publish_account(restored, data);
}

// Copies a backup's directory, and checks each file.
SummedFiles unpack_files(const fs::path& from, const Sums& sums, const DataDirectory& restored, const RecoveryKey& key) {
  require_room(from, restored.path, files_in(from), 0);
  SummedFiles files;
  for (const auto& [name, sum] : sums) {
    const fs::path part(name);
    const fs::path place = *part.begin() == log_name ? "journal" / part.lexically_relative(log_name) : part;
    if (sum != (key.empty() ? files.copy(from / part, restored.path, place)
                            : files.write(restored.path, place, key.decrypt(name, read_file(from / part)))))
      throw CommandFailed(exit_differs, from.string() + " is damaged: " + name + " does not match its checksum. Restore from "
                          "another backup.");
  }
  return files;
}

BackupReport unpack_full(const fs::path& from, const Sums& sums, const DataDirectory& restored) {
  const SummedFiles files = unpack_files(from, sums, restored, {});
  const BackupNote note = backup_note_in(read_file(restored.path / BackupNote::file_name));
  fs::remove(restored.path / BackupNote::file_name);
  set_backup_folder(restored, note.folder.value_or(""));
  Committed kept;
  for (const replication::RecoveredShard& shard : replication::found_copy(restored.journal(), note.committed))
    kept[shard.shard] = shard.end;
  return {verified(restored.journal(), kept).shards, files.count(), files.bytes()};
}

BackupReport unpack_incremental(const BackupCopy& copy, const Sums& sums, const DataDirectory& restored) {
  constexpr std::uint64_t growth_max = 8;   // the export, and the uncompressed write-ahead log
  const SummedFiles files = unpack_files(copy.directory(), sums, restored, copy.key);
  fs::remove(restored.path / BackupNote::file_name);
  set_backup_folder(restored, copy.note.folder.value_or(fs::canonical(copy.series).parent_path()));
  BackupReport report{{}, files.count(), files.bytes(), copy.name() + " of " + iso_time(copy.note.at)};
  report.copy += copy.key.empty() ? ", not encrypted" : ", encrypted";
  for (const auto& [shard, end] : copy.note.committed)
    for (const ExportPiece& piece : copy.pieces(shard)) {
      ++report.files;
      report.bytes += fs::file_size(piece.file);
    }
  require_free_bytes(restored.path, growth_max * report.bytes, 0);
  import_copy(copy, restored.path);
  report.shards = verified(restored.journal(), copy.note.committed).shards;
  return report;
}

}  // namespace

std::vector<fs::path> files_beside_journal(const DataDirectory& data, const std::vector<Symbol>& shards) {
  // In this order, a migration or an archiving of the users that runs meanwhile loses nothing.
  std::vector<fs::path> files{data.profile(), data.path / backtest::broker_terms_file, legacy_people_file(data), user_log_file(data),
                              login_archive_file(data)};
  for (const Symbol shard : shards) files.push_back(data.path / baselines_in_backup(data, shard));
  for (const Symbol account : accounts_kept(data)) files.push_back(data.account_profile(account));
  return files;
}

std::string content_to_back_up(const DataDirectory& data, const fs::path& file, const RecoveryKey& key) {
  return key.empty() && file == user_log_file(data) ? without_secrets(read_file(file)) : read_file(file);
}

void require_backup_room(const DataDirectory& data, const fs::path& where) {
  require_free_bytes(where, 0, on_one_disk(where, data.path) ? reserve_of(data) : 0);
}

BackupReport make_backup(const DataDirectory& data, const fs::path& to) {
  if (!data.has_journal()) throw CommandFailed(exit_not_found, "no journal in " + data.path.string() + ". Check --data.");
  return refused_where_full([&] {
    const OpenFile only = only_backup(data);
    StagedDirectory staged(to);
    const BackupReport report = recovery_key_of(data).empty() ? write_full_backup(data, staged.path())
                                                              : write_backup_copy(data, staged.path(), wall_clock(), [] {});
    staged.commit();
    write_backup_record(data, {}, {wall_clock(), is_lost_with_machine(data, to)});
    return report;
  });
}

BackupReport restore_backup(const fs::path& from, const DataDirectory& data, const std::string& copy_name, const RecoveryKey& key) {
  return refused_where_full([&] {
    std::optional<BackupCopy> copy;
    if (!copy_name.empty() || !backup_series_in(from).empty()) copy = chosen_copy(from, copy_name, key);
    const Sums sums = copy ? listed_sums(copy->directory(), copy->key) : listed_sums(from);
    // The service's directory cannot be replaced, and neither can a mount point.
    const bool in_place = fs::is_directory(data.path) && is_unused(data);
    if (const auto service = service_data_directory(); service && service->path == data.path && !in_place)
      throw DirectoryTaken(data.path.string() + " is not empty. Stop the service, and move its files elsewhere. Only hidden files "
                           "and log/ may stay");
    StagedDirectory staged(in_place ? data.path / "restore" : data.path);
    const DataDirectory restored{staged.path()};
    const BackupReport report = copy ? unpack_incremental(*copy, sums, restored) : unpack_full(from, sums, restored);
    for (const BackupReport::Shard& shard : report.shards) {
      skip_restored_alerts(restored, shard.name, shard.end);
      if (is_account_shard(shard.name)) write_served_time(restored, shard.name, served_before_restore);
    }
    set_recovery_key(restored, key);
    if (in_place) move_in(restored, data);
    else staged.commit();
    return report;
  });
}

}  // namespace tally
