#include "app/commands/journal/journal_commands.hpp"

#include <boost/json.hpp>
#include <fstream>
#include <iostream>
#include <thread>

#include "app/backtest/output/entry_file.hpp"
#include "app/commands/current_reads.hpp"
#include "app/commands/journal/entry_out.hpp"
#include "app/commands/submit.hpp"
#include "messages/hex.hpp"
#include "files/time_text.hpp"
#include "node/views/shard_statistics.hpp"
#include "persistence/export.hpp"
#include "persistence/new_journal.hpp"
#include "persistence/private_directory.hpp"

namespace tally {
namespace {

namespace json = boost::json;

DataDirectory existing(const CommandLine& line) {
  const DataDirectory data = data_directory(line.where);
  if (!data.has_journal())
    throw CommandFailed(exit_not_found, "no journal in " + data.path.string() + ". Check --data.");
  return data;
}

void verify_journal(const CommandLine& line) {
  const VerifyReport report = verify(existing(line).journal());
  Table table({{"SHARD"},
               {"ENTRIES", true},
               {"EVENTS", true},
               {"BYTES", true},
               {"HASHES CHECKED", true},
               {"HASHED TO OFFSET", true},
               {"LAST HASH"},
               {"RESULT"}});
  json::array shards;
  for (const ShardReport& shard : report.shards) {
    const std::string head = to_hex(std::as_bytes(std::span(shard.head)));
    const std::string verdict = shard.first_bad ? "DAMAGED at " + std::to_string(*shard.first_bad) + ": " + shard.why : "valid";
    table.row({std::string(shard.name.text()), std::to_string(shard.end), std::to_string(shard.events),
               std::to_string(shard.bytes), std::to_string(shard.groups), std::to_string(shard.chained), head.substr(0, 16),
               verdict});
    json::object row{{"shard", shard.name.text()}, {"end", shard.end}, {"events", shard.events}, {"bytes", shard.bytes},
                     {"links", shard.groups}, {"chained", shard.chained}, {"head", head}, {"sound", !shard.first_bad}};
    if (shard.first_bad) {
      row["first_bad"] = *shard.first_bad;
      row["why"] = shard.why;
    }
    shards.push_back(std::move(row));
  }
  print(line, json::object{{"sound", report.sound()}, {"trouble", report.trouble}, {"shards", std::move(shards)}}, table);
  require_sound(report);
}

void stat(const CommandLine& line) {
  const OpenedJournal opened = open_whole_journal(line.where);
  Table table({{"SHARD"}, {"ENTRIES", true}, {"INPUTS", true}, {"EVENTS", true}, {"FIRST"}, {"LAST"}});
  json::array out;
  std::map<std::string, std::uint64_t> types;
  for (const Symbol shard : opened.journal->shards()) {
    const auto [inputs, events, first, last, by_type] = shard_statistics(*opened.journal, shard);
    for (const auto& [name, count] : by_type) types[name] += count;
    const Offset entries = opened.journal->committed(shard);
    table.row({std::string(shard.text()), std::to_string(entries), std::to_string(inputs), std::to_string(events),
               iso_time(first), iso_time(last)});
    out.push_back(json::object{{"shard", shard.text()},
                               {"entries", entries},
                               {"inputs", inputs},
                               {"events", events},
                               {"first", first.ns},
                               {"last", last.ns}});
  }
  json::object counts;
  for (const auto& [name, count] : types) counts[name] = count;
  print(line, json::object{{"shards", std::move(out)}, {"types", std::move(counts)}}, table);
  if (line.json) return;
  std::cout << '\n';
  Table of_types({{"EVENT"}, {"COUNT", true}});
  for (const auto& [name, count] : types) of_types.row({name, std::to_string(count)});
  of_types.print(std::cout, on_terminal());
}

void print_export(const CommandLine& line, const ExportReport& report, const std::string& where) {
  Table table({{"SHARDS", true}, {"ENTRIES", true}, {"EVENTS", true}, {"FILES", true}, {"DIRECTORY"}});
  table.row({std::to_string(report.shards), std::to_string(report.entries), std::to_string(report.events),
             std::to_string(report.files), where});
  print(line,
        json::object{{"shards", report.shards},
                     {"entries", report.entries},
                     {"events", report.events},
                     {"files", report.files},
                     {"where", where}},
        table);
}

void export_to(const CommandLine& line, const std::string& out, bool compressed) {
  const OpenedJournal opened = open_whole_journal(line.where);
  for (const Symbol account : accounts_in(*opened.journal)) require_committed_entries(*opened.journal, account);
  print_export(line, export_journal(*opened.journal, out, compressed ? Compression::zstd : Compression::none), out);
}

// Into a data directory that has no entries yet.
void import_from(const CommandLine& line, const std::string& from) {
  const DataDirectory data = data_directory(line.where);
  const bool fresh = !std::filesystem::exists(data.path);
  make_directory(data);
  const AsOwnerOf owner(data.path);
  ExportReport report;
  try {
    make_journal(data.journal(), [&](Journal& journal) {
      report = backtest::has_entry_files(from) ? backtest::import_entries(from, journal) : import_journal(from, journal);
    });
  } catch (...) {
    std::error_code ignored;
    if (fresh) std::filesystem::remove(data.path, ignored);   // nothing is in it
    throw;
  }
  print_export(line, report, data.path.string());
}

struct TailAsked {
  Offset count = 20;
  bool follow = false;
  std::string shard;
};

// Returns the offset after the last one printed.
Offset print_entries(const CommandLine& line, const Journal& journal, Symbol shard, Offset from) {
  const Offset last = journal.committed(shard);
  for_each_entry(journal, shard, from, last, [&](const Entry& entry) { print_entry(line, entry, shard); });
  std::cout.flush();
  return last + 1;
}

void tail(const CommandLine& line, const TailAsked& asked) {
  const auto open = [&] { return asked.shard.empty() ? open_journal(line.where) : open_whole_journal(line.where); };
  OpenedJournal opened = open();
  const Symbol shard = asked.shard.empty() ? opened.account : parsed<Symbol>(asked.shard, "--shard");
  const Offset end = opened.journal->committed(shard);
  Offset next = print_entries(line, *opened.journal, shard, end > asked.count ? end - asked.count + 1 : 1);
  if (asked.follow && !opened.running)
    throw CommandFailed(exit_not_found,
                        "--follow needs a running node, but none is running on this data directory. Start tallyd.");
  while (asked.follow && std::cout) {
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
    opened = open();
    if (!opened.running) return;
    next = print_entries(line, *opened.journal, shard, next);
  }
}

}  // namespace

void require_sound(const VerifyReport& report) {
  if (report.sound()) return;
  for (const ShardReport& shard : report.shards)
    if (shard.first_bad)
      throw CommandFailed(exit_differs, std::string(shard.name.text()) + " is damaged at offset " +
                                            std::to_string(*shard.first_bad) + ": " + shard.why +
                                                ". See docs/operations.md#recovery.");
  throw CommandFailed(exit_differs, report.trouble);
}

void add_journal_commands(Command app, CommandLine& line) {
  Command group = add_group(app, "journal", "Verify, inspect, export and import the event journal");
  group.example("tally journal verify")
      .example("tally journal tail --count 5");
  add_command(group, "verify",
              "Verify every journal entry and the hash chain. If the journal is damaged, the command prints the first bad "
              "offset and exits with code 6.", line)
      .example("tally journal verify --data data")
      .callback([&line] { verify_journal(line); });
  Command stat_command = add_command(group, "stats", "Count the journal's entries and events, by account or venue and by event "
      "type", line);
  stat_command.example("tally journal stats");
  stat_command.callback([current = add_current(stat_command), &line] {
    await_current(*current, line.where, true);
    stat(line);
  });

  Command out = add_command(group, "export",
                            "Export the journal as JSON Lines. The export contains every journal entry, and every event grouped "
                            "by topic and date.", line);
  out.example("tally journal export journal-export --zstd");
  struct Files {
    std::string path;
    bool zstd = false;
  };
  const auto files = std::make_shared<Files>();
  out.add_option("DIRECTORY", files->path, "Destination directory. It must not exist yet.").required();
  out.add_flag("--zstd", files->zstd, "Compress each file with zstd");
  out.callback([files, &line] { export_to(line, files->path, files->zstd); });
  Command in =
      add_command(group, "import",
                  "Import an export into an empty data directory. The imported journal entries are byte-identical to the "
                  "originals.", line);
  in.example("tally journal import journal-export --data imported");
  in.add_option("DIRECTORY", files->path, "Directory of an export, or the journal/ directory of a backtest").required();
  in.callback([files, &line] { import_from(line, files->path); });

  Command last = add_account_command(group, "tail", "Print the latest journal entries", line);
  last.example("tally journal tail --count 50 --follow");
  const auto asked = std::make_shared<TailAsked>();
  last.add_option("--count", asked->count, "Number of journal entries (default: 20)");
  last.add_option("--shard", asked->shard, "Account or venue whose journal to read (default: the account)");
  last.add_flag("--follow", asked->follow, "Keep printing new journal entries while the node is running");
  last.callback([asked, &line] { tail(line, *asked); });
}

}  // namespace tally
