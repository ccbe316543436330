// The cache that read-only commands share beside a stopped node's journal. It speeds up queries and never changes a result.
#include <boost/json.hpp>
#include <fstream>

#include "actors/rules/tables/account_tables.hpp"
#include "actors/rules/tables/row_text.hpp"
#include "files/time_text.hpp"
#include "messages/json_codec.hpp"
#include "node/operations/entity_history.hpp"
#include "node/storage/own_journal.hpp"
#include "node/views/orders.hpp"
#include "node/views/resting_tree.hpp"
#include "node/views/statement.hpp"
#include "node/views/table_source.hpp"
#include "persistence/atomic_file.hpp"
#include "tests/actors/account/history.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/support/catch.hpp"
#include "tests/persistence/samples.hpp"
#include "tests/node/starts/counted_reads.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;
using account::History;
namespace fs = std::filesystem;
namespace json = boost::json;

namespace {

// Extends the journal in `data` with the entries of `from` up to offset `to`, as a node would write them.
void write(const DataDirectory& data, const Journal& from, Symbol shard, Offset to) {
  fs::create_directories(data.path);
  const auto journal = open_own_journal(data, 0);
  for_each_entry(from, shard, journal->end(shard) + 1, to, [&](const Entry& entry) { journal->append(shard, entry); });
  journal->wait_committed(shard, to);
}

std::string rows_of(const OpenedJournal& opened, const Where& where, std::size_t index) {
  std::map<std::string, std::string> rows;
  const std::size_t keys = tables::all_tables()[index].about.keys;
  table_source(index, where)->catch_up(opened, [&](const tables::Change& change) {
    if (change.row.index() != index) return;
    const auto cells = tables::cells_of(change.row, exact_iso_time);
    std::string key;
    for (std::size_t i = 0; i < keys; ++i) key += cells[i] + ',';
    if (change.what == tables::Change::What::removed)
      rows.erase(key);
    else
      rows[key] = json::serialize(tables::json_of(change.row));
  });
  std::string all;
  for (const auto& [key, row] : rows) all += row + '\n';
  return all;
}

// Tables without keys whose rows come from the account's entries alone.
const std::vector<std::string_view> histories{"strategy_signal_history", "accepted_trade_signal_history", "exec_report_history",
                                              "trade_match_history", "risk_alerts_history"};

std::size_t index_of(std::string_view table) {
  std::size_t index = 0;
  while (tables::all_tables()[index].about.name != table) ++index;
  return index;
}

void add_row(std::string& all, const tables::Change& change, std::size_t index) {
  if (change.row.index() == index) all += json::serialize(tables::json_of(change.row)) + '\n';
}

std::string history_of(const OpenedJournal& opened, const Where& where, std::size_t index) {
  std::string all;
  table_source(index, where)->catch_up(opened, [&](const tables::Change& change) { add_row(all, change, index); });
  return all;
}

std::string text_of_orders(const std::vector<OrderView>& orders) {
  std::string all;
  for (const OrderView& order : orders) all += json::serialize(state_json(order)) + '\n';
  return all;
}

struct QueryResults {
  std::string statement, tree, open_orders, tables, orders, histories;
  bool operator==(const QueryResults&) const = default;
};

// Opens the journal again for each query, as separate commands do. Each query finds the cache that the previous one wrote.
QueryResults run_queries(const DataDirectory& data, Symbol shard) {
  const Where where{data.path, {}};
  const auto open = [&] { return OpenedJournal{open_resting_journal(data), shard, {}, false}; };
  QueryResults results;
  results.statement = json::serialize(state_json(account_statement(*open().journal, shard, {})));
  for (const TreeRow& row : resting_tree(*open().journal, shard))
    results.tree += row.path + ' ' + row.state + ' ' + std::to_string(row.restarts) + ' ' + std::to_string(row.stream_version) +
                    ' ' + std::to_string(row.mailbox) + ' ' + std::to_string(row.last_input) + '\n';
  for (const OrderView& order : open_orders(*open().journal, shard))
    results.open_orders += json::serialize(state_json(order)) + '\n';
  results.orders = text_of_orders(orders(*open().journal, shard, data.journal()));
  for (const std::string_view name : histories) results.histories += history_of(open(), where, index_of(name));
  for (std::size_t index = 0; index < tables::all_tables().size(); ++index) {
    const std::string_view name = tables::all_tables()[index].about.name;
    if (tables::all_tables()[index].about.keys == 0 || name.starts_with("indicator") || name.starts_with("strategy_perf") ||
        name.starts_with("strategy_weights") || name == "unrealized_pnl_latest")
      continue;  // skip histories, and tables that depend on bars or current prices
    results.tables += std::string(name) + '\n' + rows_of(open(), where, index);
  }
  return results;
}

// Reference results: the orders and the histories, folded from the first entry without a cache.
std::string orders_folded(const Journal& journal, Symbol shard) { return text_of_orders(orders(journal, shard)); }
std::string histories_folded(const Journal& journal, Symbol shard) {
  std::string all;
  for (const std::string_view name : histories) {
    tables::AccountTables tables;
    for_each_entry(journal, shard, 1, journal.end(shard), [&](const Entry& entry) {
      for (const tables::Change& change : tables.fold(entry)) add_row(all, change, index_of(name));
    });
  }
  return all;
}

void clear_cache(const DataDirectory& data) { fs::remove_all(data.journal() / "cache"); }

std::unique_ptr<History> lived(std::uint64_t seed, Offset entries) {
  auto history = std::make_unique<History>(seed, account::HistoryOptions{.entity_failures = true, .odd_facts = true});
  while (history->rig.journal().end(history->rig.shard()) < entries) history->step();
  return history;
}

}  // namespace

TEST_CASE("Queries on random histories give the same results with an empty, a partial and a complete cache") {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    CAPTURE(seed);
    TemporaryDirectory directory;
    const DataDirectory data{directory.path() / "account"};
    History history(seed, {.entity_failures = true, .odd_facts = true});
    const Symbol shard = history.rig.shard();
    for (const Offset entries : {6'000, 6'300, 12'000}) {
      while (history.rig.journal().end(shard) < entries) history.step();
      const Journal& journal = history.rig.journal();
      write(data, journal, shard, journal.end(shard));
      const QueryResults partly_cached = run_queries(data, shard);  // uses and extends the cache of earlier rounds
      const QueryResults fully_cached = run_queries(data, shard);
      clear_cache(data);
      const QueryResults uncached = run_queries(data, shard);
      REQUIRE(partly_cached.statement == uncached.statement);
      REQUIRE(partly_cached.tree == uncached.tree);
      REQUIRE(partly_cached.open_orders == uncached.open_orders);
      REQUIRE(partly_cached.tables == uncached.tables);
      REQUIRE(partly_cached.orders == orders_folded(journal, shard));
      REQUIRE(partly_cached.histories == histories_folded(journal, shard));
      REQUIRE(fully_cached == uncached);
      REQUIRE(uncached.tables.size() > 1'000);
    }
  }
}

TEST_CASE("The query for open orders agrees with the list of all orders") {
  History history(4);
  for (int step = 0; step < 3'000; ++step) {
    history.step();
    if (step % 100 != 0) continue;
    std::string open, all;
    for (const OrderView& order : open_orders(history.rig.journal(), history.rig.shard()))
      open += json::serialize(state_json(order));
    for (const OrderView& order : orders(history.rig.journal(), history.rig.shard()))
      if (is_open(order)) all += json::serialize(state_json(order));
    REQUIRE(open == all);
  }
}

TEST_CASE("Cached orders stay current through many changes, and their file stays bounded") {
  const TemporaryDirectory directory;
  const Symbol shard("acme");
  MemoryJournal journal;
  const auto append = [&](Message body) {
    Entry entry = samples::entry_at(shard, journal.end(shard) + 1);
    entry.events.front().body = std::move(body);
    journal.append(shard, entry);
  };
  const auto order = [](int number) { return ClientOrderId("o-" + std::to_string(number)); };
  for (int number = 0; number < 10; ++number) {
    OrderCommanded command;
    command.order = order(number);
    command.quantity = Quantity::whole(1'000'000);
    append(command);
  }
  std::uintmax_t largest_size = 0;
  for (int round = 1; round <= 20; ++round) {
    for (int i = 0; i < 1'100; ++i) {
      OrderFilled fill;
      fill.order = order((round * i) % 10);
      fill.last_quantity = Quantity::whole(1);
      fill.last_price = Price::whole(100 + i);
      fill.cumulative_quantity = Quantity::whole(round * 1'100 + i);
      fill.leaves_quantity = Quantity::whole(1'000'000 - round * 1'100 - i);
      append(fill);
    }
    REQUIRE(text_of_orders(orders(journal, shard, directory.path())) == orders_folded(journal, shard));
    REQUIRE(text_of_orders(orders(journal, shard, directory.path())) == orders_folded(journal, shard));
    largest_size = std::max(largest_size, fs::file_size(directory.path() / "cache" / "rows" / "orders-acme"));
  }
  CHECK(largest_size < 8'000);
}

TEST_CASE("The number of entries that a query reads does not grow with the journal") {
  std::vector<std::uint64_t> read;
  for (const Offset entries : {6'000, 18'000}) {
    TemporaryDirectory directory;
    const DataDirectory data{directory.path() / "account"};
    const auto history = lived(7, entries);
    const Symbol shard = history->rig.shard();
    write(data, history->rig.journal(), shard, entries);
    run_queries(data, shard);
    const auto at_rest = std::const_pointer_cast<Journal>(open_resting_journal(data));
    CountedReads journal(at_rest);
    account_statement(journal, shard, {});
    resting_tree(journal, shard);
    open_orders(journal, shard);
    orders(journal, shard, data.journal());
    const OpenedJournal opened{std::shared_ptr<const Journal>(std::shared_ptr<void>(), &journal), shard, {}, false};
    for (const std::string_view name : histories) history_of(opened, Where{data.path, {}}, index_of(name));
    read.push_back(journal.entries());
  }
  CAPTURE(read);
  CHECK(read[0] < 64);
  CHECK(read[1] < 64);
}

TEST_CASE("A cache that is damaged, or comes from another journal or program, changes no result") {
  TemporaryDirectory directory;
  const DataDirectory one{directory.path() / "one"}, other{directory.path() / "other"}, mixed{directory.path() / "mixed"};
  std::vector<std::pair<DataDirectory, QueryResults>> accounts;
  for (const auto& [data, seed] : {std::pair(one, 11), std::pair(other, 12)}) {
    const auto history = lived(static_cast<std::uint64_t>(seed), 7'000);
    const Symbol shard = history->rig.shard();
    write(data, history->rig.journal(), shard, seed == 11 ? 6'500 : 7'000);
    accounts.emplace_back(data, run_queries(data, shard));
  }
  const Symbol shard("acme");
  REQUIRE(accounts[0].second.statement != accounts[1].second.statement);
  for (const auto& [log, cache] : {std::pair(one, other), std::pair(other, one)}) {
    fs::remove_all(mixed.path);
    fs::copy(log.path, mixed.path, fs::copy_options::recursive);
    fs::remove_all(mixed.journal() / "cache");
    fs::copy(cache.journal() / "cache", mixed.journal() / "cache", fs::copy_options::recursive);
    const QueryResults& right = accounts[log.path == one.path ? 0 : 1].second;
    REQUIRE(run_queries(mixed, shard) == right);
    open_own_journal(mixed, 0);  // opens the journal as a starting node does
    REQUIRE(run_queries(mixed, shard) == right);
  }
  for (int at = 1; at <= 12; ++at) {  // flip one bit in the cache's database files or row files
    fs::remove_all(mixed.path);
    fs::copy(one.path, mixed.path, fs::copy_options::recursive);
    for (const auto& file : fs::recursive_directory_iterator(mixed.journal() / "cache")) {
      // Damage to the database discards the row files too, so the two are damaged in separate rounds.
      const bool in_cache_itself = file.path().parent_path().filename() == "cache";
      if (!file.is_regular_file() || file.file_size() < 100 || in_cache_itself != (at % 2 == 0)) continue;
      std::string bytes = read_file(file.path());
      bytes[bytes.size() * static_cast<std::size_t>(at) / 13] ^= 4;
      std::ofstream(file.path(), std::ios::binary) << bytes;
    }
    REQUIRE(run_queries(mixed, shard) == accounts[0].second);
  }
}
