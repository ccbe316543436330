#include <boost/json.hpp>
#include <chrono>
#include <deque>
#include <iostream>
#include <map>
#include <thread>

#include "actors/rules/tables/row_text.hpp"
#include "app/commands/listing.hpp"
#include "app/commands/submit.hpp"
#include "files/time_text.hpp"
#include "node/views/table_source.hpp"

namespace tally {
namespace {

namespace json = boost::json;
using tables::Change;

constexpr auto poll_every = std::chrono::milliseconds(200);

struct TableAsked {
  std::string name;
  std::string key;
  std::size_t last = 0;
  bool follow = false;
};

// One table as asked for: which it is, and which of its rows.
struct Wanted {
  std::size_t index = 0;   // of tables::Row's alternatives
  std::vector<std::string> key;
  std::size_t last = 0;  // 0: all rows

  const tables::TableAbout& table() const { return tables::all_tables().at(index); }
  bool takes(const tables::Row& row) const {
    return row.index() == index &&
           (key.empty() || std::equal(key.begin(), key.end(), tables::cells_of(row, exact_iso_time).begin()));
  }
};

std::vector<std::string> split(const std::string& key) {
  std::vector<std::string> parts;
  if (key.empty()) return parts;
  std::size_t from = 0;
  for (std::size_t comma; (comma = key.find(',', from)) != std::string::npos; from = comma + 1)
    parts.push_back(key.substr(from, comma - from));
  parts.push_back(key.substr(from));
  return parts;
}

Wanted wanted(const TableAsked& asked) {
  Wanted found{0, split(asked.key), asked.last};
  const auto& all = tables::all_tables();
  while (found.index < all.size() && all[found.index].about.name != asked.name) ++found.index;
  if (found.index == all.size())
    throw CommandFailed(exit_not_found, "there is no table '" + asked.name + "'. `tally table` lists all tables.");
  const std::size_t columns = found.table().about.keys ? found.table().about.keys : found.table().columns.size();
  if (found.key.size() > columns)
    throw CommandFailed(exit_usage,
                        "--key has too many values: table " + asked.name + " accepts at most " + std::to_string(columns));
  if (found.last > 0 && found.table().about.keys > 0)
    throw CommandFailed(exit_usage,
                        "--last needs a history table, but " + asked.name + " has only current rows. Use --key instead.");
  return found;
}

// A table as its changes make it.
class Reading {
 public:
  Reading(Wanted asked, const Where& where)
      : asked_(std::move(asked)),
        source_(table_source(asked_.index, where,
                             {asked_.last, [wanted = asked_](const tables::Row& row) { return wanted.takes(row); }})) {}

  // Visits each change that is asked for, in the entries that are committed and were not read yet.
  template <class Visit>
  void catch_up(const OpenedJournal& opened, Visit visit) {
    source_->catch_up(opened, [&](const Change& change) {
      if (asked_.takes(change.row)) visit(change);
    });
  }

  const Wanted& asked() const { return asked_; }

 private:
  Wanted asked_;
  std::unique_ptr<TableSource> source_;
};

// The rows that are there now: of a history all, in order; of a latest table by key.
std::deque<Change> rows_now(Reading& reading, const OpenedJournal& opened) {
  std::map<std::vector<std::string>, Change> latest;
  std::deque<Change> rows;
  const std::size_t keys = reading.asked().table().about.keys, last = reading.asked().last;
  reading.catch_up(opened, [&](const Change& change) {
    if (last > 0 && rows.size() == last) rows.pop_front();
    if (keys == 0) return rows.push_back(change);
    std::vector<std::string> key = tables::cells_of(change.row, exact_iso_time);
    key.resize(keys);
    if (change.what == Change::What::removed) latest.erase(key);
    else latest.insert_or_assign(key, change);
  });
  for (auto& [key, change] : latest) rows.push_back(std::move(change));
  return rows;
}

const char* op_of(const Change& change) {
  return change.what == Change::What::removed ? "delete" : change.what == Change::What::upserted ? "upsert" : "append";
}

void print_change(const CommandLine& line, const Change& change) {
  if (line.json) return print_json(json::object{{"op", op_of(change)}, {"row", tables::json_of(change.row)}});
  std::cout << op_of(change);
  for (const std::string& cell : tables::cells_of(change.row, exact_iso_time)) std::cout << '\t' << cell;
  std::cout << '\n';
}

void follow(const CommandLine& line, Reading& reading, OpenedJournal opened) {
  if (!opened.running)
    throw CommandFailed(exit_not_found,
                        "--follow needs a running node, but none is running on this data directory. Start tallyd.");
  for (const Change& row : rows_now(reading, opened)) print_change(line, row);
  while (std::cout.flush() && opened.running) {
    std::this_thread::sleep_for(poll_every);
    opened = open_journal(line.where);
    reading.catch_up(opened, [&](const Change& change) { print_change(line, change); });
  }
}

void list_tables(const CommandLine& line) {
  json::array out;
  Table table({{"TABLE"}, {"KEY"}, {"DESCRIPTION"}});
  for (const tables::TableAbout& each : tables::all_tables()) {
    std::string key;
    for (std::size_t i = 0; i < each.about.keys; ++i) key += (i ? "," : "") + each.columns[i];
    table.row({std::string(each.about.name), key.empty() ? "-" : key, std::string(each.about.what)});
    json::array columns(each.columns.begin(), each.columns.end());
    out.push_back(json::object{
        {"table", each.about.name}, {"keys", each.about.keys}, {"columns", std::move(columns)}, {"what", each.about.what}});
  }
  print(line, out, table);
}

void show(const CommandLine& line, const TableAsked& asked) {
  if (asked.name.empty() && asked.last > 0)
    throw CommandFailed(exit_usage, "--last needs the name of a table. `tally table` lists all tables.");
  if (asked.name.empty()) return list_tables(line);
  Reading reading(wanted(asked), line.where);
  OpenedJournal opened = open_journal(line.where);
  if (asked.follow) return follow(line, reading, std::move(opened));
  std::vector<Column> columns;
  for (const std::string& name : reading.asked().table().columns) columns.push_back({name});
  Listing listing(line, std::move(columns));
  for (const Change& change : rows_now(reading, opened))
    listing.row([&] { return tables::json_of(change.row); }, [&] { return tables::cells_of(change.row, exact_iso_time); });
  listing.end();
}

}  // namespace

void add_table_command(Command app, CommandLine& line) {
  Command command = add_account_command(
      app, "table", "Query tables of positions, lots, trades, P&L and signals", line);
  command.example("tally table open_positions_rollup")
      .example("tally table price_1m_history --key BTC-USD --last 60")
      .example("tally table realized_pnl_latest --follow --json");
  const auto asked = std::make_shared<TableAsked>();
  command.add_option("NAME", asked->name, "Table to print (default: list all tables)");
  command.add_option("--key", asked->key, "Print only the rows whose first columns have these comma-separated values");
  add_last(command, asked->last, "Print only the newest N rows of a history table");
  command.add_flag("--follow", asked->follow,
                   "Print the current rows, then print each added, changed or deleted row while the node is running");
  command.callback([asked, &line] { show(line, *asked); });
}

}  // namespace tally
