#include "app/commands/operations/backup_commands.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <iostream>

#include "app/backup/backup.hpp"
#include "app/commands/current_reads.hpp"
#include "app/installation/installed_service.hpp"
#include "app/noun_count.hpp"
#include "node/account/access/node_access.hpp"
#include "node/config/cluster_settings.hpp"
#include "node/core/shard_names.hpp"
#include "node/core/shell_word.hpp"

namespace tally {
namespace {

namespace json = boost::json;

void print_report(const CommandLine& line, const BackupReport& report, const std::string& where, const std::string& next) {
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

}  // namespace

void add_backup_commands(Command app, CommandLine& line) {
  const auto place = std::make_shared<std::string>();
  Command backup = add_command(
      app, "backup", "Back up a data directory and verify the copy. The node may be running or stopped.", line);
  backup.example("tally backup --to /mnt/backups/2026-01-05");
  backup.add_option("--to", *place, "Destination directory. The directory must be empty or not exist yet.").required();
  backup.callback([place, current = add_current(backup), &line] {
    await_current(*current, line.where, true);
    const DataDirectory data = data_directory(line.where);
    if (data.has_journal() && std::filesystem::exists(cluster_file(data))) open_whole_journal(line.where);   // warns if stale
    print_report(line, make_backup(data, *place), *place, "");
  });
  Command restore = add_command(
      app, "restore",
      "Restore a backup into a new data directory. The restored node does not belong to the original node's cluster.", line);
  restore.example("tally restore --from /mnt/backups/2026-01-05 --data restored");
  restore.add_option("--from", *place, "Directory that contains the backup").required();
  restore.callback([place, &line] {
    const auto target = line.where.data ? DataDirectory{*line.where.data} : service_data_directory();
    if (!target) throw CommandFailed(exit_usage, "--data is required. Specify the new data directory to restore into.");
    const DataDirectory& data = *target;
    const BackupReport report = restore_backup(*place, data);
    const auto accounts =
        std::count_if(report.shards.begin(), report.shards.end(), [](const auto& shard) { return is_account_shard(shard.name); });
    const std::string start = personal_service(invoking_user()) ? "To run it instead of your service's account: tally service install"
                                                                : "Next: tallyd";
    const std::string next =
        accounts > 1 ? "The backup has several accounts, which need a cluster. Next: tally cluster init --data " +
                           data.path.string() + " --name NAME --listen HOST:PORT\n"
                     : start + " --data " + shell_word(data.path) + "\n";
    print_report(line, report, data.path.string(), next);
  });
}

}  // namespace tally
