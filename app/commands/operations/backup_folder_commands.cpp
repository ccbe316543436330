#include "app/commands/operations/backup_folder_commands.hpp"

#include <unistd.h>

#include <boost/json.hpp>
#include <iostream>
#include <thread>

#include "actors/host/live/time_authority.hpp"
#include "app/backup/backup_folder.hpp"
#include "app/backup/incremental_backup.hpp"
#include "app/setup/broker_access.hpp"
#include "app/terminal_user.hpp"
#include "files/time_text.hpp"
#include "node/account/access/node_access.hpp"
#include "node/core/control/control_client.hpp"
#include "node/core/fresh_key.hpp"
#include "node/core/health.hpp"
#include "persistence/private_directory.hpp"
#include "persistence/staged_directory.hpp"

namespace tally {
namespace {

constexpr std::chrono::milliseconds backup_poll_interval{200};

void await_node_backup(ControlClient& node) {
  node.ask({{"op", "backup"}});
  NodeHealth health;
  do {
    std::this_thread::sleep_for(backup_poll_interval);
    health = health_in(node.ask({{"op", "health"}}));
    std::erase_if(health.backups, [&](const BackupHealth& row) { return row.node != health.node; });
  } while (std::ranges::any_of(health.backups, &BackupHealth::running));
  if (health.backups.empty()) throw Refused("this node stores no account. If it is a witness, use another node.");
  if (!health.backups.front().failure.empty()) throw Failure(health.backups.front().failure);
}

void print_backup_folder(const CommandLine& line, const std::string& folder) {
  const bool is_encrypted = !recovery_key_of(data_directory(line.where)).empty();
  if (line.json) return print_json(boost::json::object{{"folder", folder}, {"encrypted", is_encrypted}});
  if (folder.empty()) return void(std::cout << "This node makes no automatic backups. Earlier copies are kept.\n");
  std::cout << "Backed up to " << folder << ", " << (is_encrypted ? "encrypted" : "not encrypted")
            << ", and verified. While tallyd runs, it adds copies by itself.\n";
  for (const std::filesystem::path& series : is_encrypted ? backup_series_in(folder) : std::vector<std::filesystem::path>())
    if (::access(series.c_str(), R_OK) == 0 && !copies_of_series(series).empty() && !needs_another_key(series, {}))
      std::cout << series.string() << " has unencrypted copies of another node. If that node is gone, delete them.\n";
}

void back_up_to_folder(const CommandLine& line, const std::string& folder) {
  const DataDirectory data = data_directory(line.where);
  if (auto node = ControlClient::connect(data.socket())) {
    await_node_backup(*node);
  } else {
    const AsOwnerOf owner(data.path);  // the node must be able to continue the series
    add_backup_copy(data, folder, wall_clock(), [] {});
  }
  print_backup_folder(line, folder);
}

}  // namespace

BackupReport back_up_incrementally(const CommandLine& line, const std::string& folder) {
  int files = 0;
  return add_backup_copy(data_directory(line.where), folder, wall_clock(), [&] {
    if (!line.json) std::cout << "Wrote file " << ++files << ".\n" << std::flush;
  });
}

void back_up_now(const CommandLine& line) {
  const std::string folder = backup_folder_of(data_directory(line.where));
  if (folder.empty())
    throw BadRequest("this node has no backup folder. Set one with --automatic FOLDER, or make a single backup with --to DIR.");
  back_up_to_folder(line, folder);
}

void set_up_automatic_backups(const CommandLine& line, const BackupAnswers& answers) {
  const DataDirectory data = data_directory(line.where);
  require_directory_owner(data.path);
  if (!data.has_journal()) throw NotFound("no journal in " + data.path.string() + ". Check --data.");
  std::string folder = backup_folder_of(data);
  if (answers.folder == "none" || answers.folder == "off")
    folder.clear();
  else if (!answers.folder.empty())
    folder = prepare_backup_folder(data, answers.folder);
  set_recovery_key(data,
                   confirmed_recovery_key(data, folder, answers.key_file, !folder.empty() && !line.json && is_person_typing()));
  if (!answers.folder.empty() && !folder.empty() && lacks_earlier_copies(data, folder)) {
    std::cerr << "warning: starting without the earlier copies, which are not in " << folder << ".\n";
    write_backup_record(data, folder, {});
  }
  set_backup_folder(data, folder);
  if (folder.empty()) return print_backup_folder(line, folder);
  back_up_to_folder(line, folder);
}

void list_backup_copies(const CommandLine& line, const std::string& folder, const RecoveryKey& key) {
  Table table({{"COPY"}, {"TIME"}, {"ACCOUNTS"}});
  boost::json::array rows;
  CopyCheck check;
  for (const std::filesystem::path& series : backup_series_in(folder))
    for (BackupCopy& copy : copies_of_series(series, key)) {
      const std::string at = copy.is_damaged ? "" : iso_time(copy.note.at);
      copy.is_damaged = !check.can_restore(copy);
      boost::json::object entries;
      for (const auto& [shard, end] : copy.note.committed) entries[shard.text()] = end;
      table.row({copy.name(), at, copy.accounts()});
      rows.emplace_back(boost::json::object{{"copy", copy.name()},
                                            {"at", at},
                                            {"entries", entries},
                                            {"damaged", copy.is_damaged && !copy.is_locked},
                                            {"encrypted", copy.is_locked || !copy.key.empty()},
                                            {"needs_key", copy.is_locked}});
    }
  if (rows.empty()) throw NotFound("no automatic backups in " + folder + ". Check --from, and that its disk is connected.");
  print(line, rows, table);
}

BackupReport verify_backup(const std::string& from, const std::string& copy, const RecoveryKey& key) {
  const StagedDirectory trial(std::filesystem::temp_directory_path() / ("tally-verify-" + std::string(fresh_key().text())));
  return restore_backup(from, {trial.path() / "data"}, copy, key);
}

}  // namespace tally
