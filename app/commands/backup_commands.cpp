#include "app/commands/backup_commands.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <iostream>

#include "app/backup/backup.hpp"
#include "app/commands/current_reads.hpp"
#include "node/access/node_access.hpp"
#include "node/core/shard_names.hpp"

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
    std::cout << '\n' << where << ": " << report.files << " files, " << (report.bytes >> 20) << " MiB, verified\n" << next;
}

}  // namespace

void add_backup_commands(Command app, CommandLine& line) {
  const auto place = std::make_shared<std::string>();
  Command backup = add_command(
      app, "backup", "Copy a data directory to another place, beside its running node or at rest, and verify the copy", line);
  backup.add_option("--to", *place, "Directory of the backup; must not exist, or be empty").required();
  backup.callback([place, current = add_current(backup), &line] {
    await_current(*current, line.where, true);
    print_report(line, make_backup(data_directory(line.where), *place), *place, "");
  });
  Command restore = add_command(
      app, "restore", "Make a data directory of a backup: a new node, which has no part in the cluster of the old one", line);
  restore.add_option("--from", *place, "Directory of the backup").required();
  restore.callback([place, &line] {
    if (!line.where.data) throw CommandFailed(exit_usage, "name the new --data directory");
    const DataDirectory data{*line.where.data};
    const BackupReport report = restore_backup(*place, data);
    const auto accounts =
        std::count_if(report.shards.begin(), report.shards.end(), [](const auto& shard) { return is_account_shard(shard.name); });
    const std::string next =
        accounts > 1 ? "next: tally cluster init --data " + data.path.string() + " ...: only a cluster has several accounts\n"
                     : "next: tallyd --data " + data.path.string() + "\n";
    print_report(line, report, data.path.string(), next);
  });
}

}  // namespace tally
