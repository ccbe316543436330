#include "app/commands/operations/backup_commands.hpp"

#include <unistd.h>

#include <algorithm>
#include <boost/json.hpp>
#include <iostream>

#include "app/backup/backup.hpp"
#include "app/backup/backup_folder.hpp"
#include "app/backup/omitted_secrets.hpp"
#include "app/commands/current_reads.hpp"
#include "app/commands/operations/backup_folder_commands.hpp"
#include "app/installation/installed_service.hpp"
#include "app/noun_count.hpp"
#include "app/terminal_user.hpp"
#include "node/account/access/node_access.hpp"
#include "node/config/cluster_settings.hpp"
#include "node/core/shard_names.hpp"
#include "node/core/shell_word.hpp"

namespace tally {
namespace {

namespace json = boost::json;

struct BackupOptions {
  BackupAnswers automatic;
  std::string copy, key_file;
  bool incremental = false, list = false, verify = false;
};

void print_report(const CommandLine& line, const BackupReport& report, const std::string& where, const std::string& next) {
  if (!report.copy.empty()) (line.json ? std::cerr : std::cout) << "Copy " << report.copy << "\n\n";
  Table table({{"SHARD"}, {"ENTRIES", true}});
  json::array shards;
  for (const BackupReport::Shard& shard : report.shards) {
    table.row({std::string(shard.name.text()), std::to_string(shard.end)});
    shards.push_back(json::object{{"shard", shard.name.text()}, {"entries", shard.end}});
  }
  print(line, json::object{{"where", where}, {"files", report.files}, {"bytes", report.bytes}, {"shards", std::move(shards)}},
        table);
  if (!line.json)
    std::cout << '\n' << where << ": " << noun_count(report.files, "file") << ", " << (report.bytes >> 20)
        << " MiB, verified\n" << next;
}

// The node's own key lets you check its backups without fetching yours.
RecoveryKey key_for_restore(const CommandLine& line, const std::string& from, const BackupOptions& options) {
  RecoveryKey own;
  if ((options.list || options.verify) && options.key_file.empty())
    if (const DataDirectory data = data_directory(line.where); ::access(recovery_key_file(data).c_str(), R_OK) == 0)
      own = recovery_key_of(data);
  return recovery_key_for(from, options.key_file, own, !line.json && is_in_foreground());
}

std::string backups_after_restore(const DataDirectory& data) {
  const std::string folder = backup_folder_of(data), where = " --data " + shell_word(data.path) + "`.\n";
  if (folder.empty()) return "To back up the restored account, run `tally backup --automatic FOLDER" + where;
  return "Automatic backups continue to " + folder + ". If this restore is only a test, run `tally backup --automatic none" + where;
}

}  // namespace

void add_backup_commands(Command app, CommandLine& line) {
  const auto place = std::make_shared<std::string>();
  const auto options = std::make_shared<BackupOptions>();
  Command backup = add_command(
      app, "backup", "Back up a data directory and verify the copy. The node may be running or stopped.", line);
  backup.example("tally backup --automatic /media/ada/disk/tally").example("tally backup");
  backup.example("tally backup --to /mnt/backups/2026-01-05");
  backup.add_option("--automatic", options->automatic.folder, "Folder to which the node backs up by itself from now on, or none");
  backup.add_option(recovery_key_option, options->automatic.key_file, recovery_key_help);
  backup.add_option("--to", *place,
                    "Empty or new directory for a full backup (default: add a copy to the folder of the automatic backups)");
  backup.add_flag("--incremental", options->incremental, "Add a copy to the existing folder --to, as an automatic backup does");
  backup.callback([place, options, current = add_current(backup), &line] {
    const bool sets_up = !options->automatic.folder.empty() || !options->automatic.key_file.empty();
    if (sets_up && !place->empty())
      throw BadRequest("pass either --to, or the node's settings --automatic and --recovery-key-file.");
    if (options->incremental && place->empty()) throw BadRequest("--incremental needs --to.");
    if (sets_up) return set_up_automatic_backups(line, options->automatic);
    await_current(*current, line.where, true);
    const DataDirectory data = data_directory(line.where);
    if (data.has_journal() && std::filesystem::exists(cluster_file(data))) open_whole_journal(line.where);   // warns if stale
    if (place->empty()) return back_up_now(line);
    print_report(line, options->incremental ? back_up_incrementally(line, *place) : make_backup(data, *place), *place,
                 recovery_key_of(data).empty() ? "" : "It is encrypted with this node's recovery key.\n");
  });
  Command restore = add_command(
      app, "restore",
      "Restore a backup into a new data directory. The restored node does not belong to the original node's cluster.", line);
  restore.example("tally restore --from /mnt/backups/2026-01-05 --data restored");
  restore.add_option("--from", *place, "Directory that contains the backup").required();
  restore.add_option("--copy", options->copy, "Automatic backup to use, as --list names it (default: the newest)");
  restore.add_option(recovery_key_option, options->key_file, "File with the recovery key of an encrypted backup (default: a prompt)");
  restore.add_flag("--list", options->list, "Only list the automatic backups in the folder");
  restore.add_flag("--verify", options->verify, "Only check that the backup can be restored");
  restore.callback([place, options, &line] {
    if (options->list && options->verify) throw BadRequest("pass either --list or --verify.");
    const RecoveryKey key = key_for_restore(line, *place, *options);
    if (options->list) return list_backup_copies(line, *place, key);
    if (options->verify) return print_report(line, verify_backup(*place, options->copy, key), *place, "");
    const auto target = line.where.data ? DataDirectory{*line.where.data} : service_data_directory();
    if (!target) throw CommandFailed(exit_usage, "--data is required. Specify the new data directory to restore into.");
    const DataDirectory& data = *target;
    const BackupReport report = restore_backup(*place, data, options->copy, key);
    const auto accounts =
        std::count_if(report.shards.begin(), report.shards.end(), [](const auto& shard) { return is_account_shard(shard.name); });
    const std::string start = personal_service(invoking_user()) ? "To run it instead of your service's account: tally service install"
                                                                : "Next: tallyd";
    const std::string next =
        accounts > 1 ? "The backup has several accounts, which need a cluster. Next: tally cluster init --data " +
                           data.path.string() + " --name NAME --listen HOST:PORT\n"
                     : start + " --data " + shell_word(data.path) + "\n";
    print_report(line, report, data.path.string(),
                 "If the account uses a broker, revoke its API keys there, and create new ones. Otherwise the old machine trades "
                 "too if it starts again.\n" + backups_after_restore(data) + steps_for_omitted_secrets(data) +
                 next + "The account invests and pays nothing until it agrees with the broker. Once it is connected, `tally "
                        "reconcile` lists what the backup lacks.\n");
  });
}

}  // namespace tally
