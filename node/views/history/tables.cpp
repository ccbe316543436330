// The SQL schema and queries of the history index. Each list's table holds the search keys of its rows, and `revisions` holds
// every version of a row's body. `entries` holds the time and fingerprint (`mark`) of each indexed journal entry.
#include "node/views/history/tables.hpp"

#include <algorithm>
#include <array>

#include "node/storage/cached_fold.hpp"
#include "persistence/crc32c.hpp"
#include "persistence/entry_mark.hpp"
#include "persistence/wire.hpp"

namespace tally::history_tables {
namespace {

// Increment this whenever the same journal would produce different rows. A change to a row's fields is detected automatically.
constexpr int rows_version = 1;

// A plain index by investor appends to a different B-tree page for each investor, so one transaction would write thousands of
// pages. Such indexes are therefore ordered by journal segment first, which keeps new rows together. A query visits the segments
// one by one.
constexpr Offset segment_entries = 4'096;
const std::string& segment_of_position() {
  static const std::string expression = "position / " + std::to_string(segment_entries * RowPosition::rows_max);
  return expression;
}

struct ListIndex {
  std::string column;
  bool segmented = false;
};

struct ListTable {
  std::string name;
  std::vector<ListIndex> indexes;  // the most selective column first
  std::string insert = "INSERT INTO " + name + " VALUES (?, ?, ?, ?, ?, ?)";
};

// In the order of HistoryList.
const std::vector<ListTable>& list_tables() {
  static const ListIndex investor{"investor", true}, subscription{"subscription", true}, actor{"name", true};
  static const ListIndex source{"source", true}, product{"product", true}, name{"name", false};
  static const std::vector<ListTable> tables{{"fills", {subscription, investor, source, product}},
                                             {"bookings", {investor, name}},
                                             {"intents", {subscription, investor, source, product}},
                                             {"signals", {name, source, product}},
                                             {"alerts", {name}},
                                             {"payments", {investor, name}},
                                             {"orders", {name, product}},
                                             {"events", {actor, investor}},
                                             {"ledger", {investor}}};
  return tables;
}

std::string schema() {
  std::string sql =
      "CREATE TABLE entries (entry INTEGER PRIMARY KEY, at INTEGER, mark INTEGER);"
      "CREATE TABLE revisions (position INTEGER, changed INTEGER, body BLOB, PRIMARY KEY (position, changed)) WITHOUT ROWID;"
      "CREATE TABLE owners (subscription BLOB PRIMARY KEY, investor BLOB, source BLOB) WITHOUT ROWID;"
      "CREATE TABLE snapshots (entry INTEGER PRIMARY KEY, body BLOB);";
  for (const ListTable& table : list_tables()) {
    sql.append("CREATE TABLE ").append(table.name);
    sql.append(" (position INTEGER PRIMARY KEY, investor BLOB, subscription BLOB, source BLOB, product BLOB, name BLOB);");
    for (const auto& [column, segmented] : table.indexes) {
      sql.append("CREATE INDEX ").append(table.name).append("_by_").append(column);
      sql.append(" ON ")
          .append(table.name)
          .append(" (")
          .append(segmented ? segment_of_position() + ", " : "")
          .append(column)
          .append(");");
    }
  }
  return sql;
}

template <class... Row>
std::int64_t layout_of() {
  std::string layout = schema() + std::to_string(rows_version);
  (kept_fold::add_layout<Row>(layout), ...);
  return crc32c(wire::bytes_of(layout)) >> 1 | 1;  // positive in 32 bits
}

std::int64_t first_integer(SqlStatement statement) { return statement.next_row() ? statement.integer(0) : 0; }

}  // namespace

void prepare(IndexDatabase& database) {
  static const std::int64_t layout =
      layout_of<FillRow, BookingRow, IntentRow, SignalRow, AlertRow, PaymentRow, IndexedOrder, IndexedEvent, LedgerChangeRow>();
  const auto stored_layout = [&] { return first_integer(database.query("PRAGMA user_version")); };
  if (stored_layout() == 0)
    database.transaction([&] {
      if (stored_layout() == 0) database.script(schema() + "PRAGMA user_version = " + std::to_string(layout));
    });
  if (stored_layout() != layout) throw IndexError(IndexError::Cause::corrupt, "another version of Tallystick wrote it");
}

void add_keys(IndexDatabase& database, HistoryList list, RowPosition position, const Keys& keys) {
  database.execute(list_tables().at(static_cast<std::size_t>(list)).insert, position.key(), keys.investor, keys.subscription,
                   keys.source, keys.product, keys.name);
}

void add_revision(IndexDatabase& database, RowPosition position, Offset changed, std::string_view body) {
  database.execute("INSERT OR REPLACE INTO revisions VALUES (?, ?, ?)", position.key(), changed, body);
}

std::vector<StoredRow> select(IndexDatabase& database, HistoryList list, const HistoryQuery& query) {
  const ListTable& table = list_tables().at(static_cast<std::size_t>(list));
  using Filter = std::pair<std::string_view, const std::optional<std::string>*>;
  const std::array<Filter, 5> filters{{{"investor", &query.investor},
                                       {"subscription", &query.subscription},
                                       {"source", &query.source},
                                       {"product", &query.product},
                                       {"name", &query.name}}};
  std::string sql =
      "SELECT position, (SELECT body FROM revisions WHERE position = list.position AND changed <= ? ORDER BY changed DESC"
      " LIMIT 1) FROM " +
      table.name + " AS list";
  const auto index = std::ranges::find_if(table.indexes, [&](const ListIndex& one) {
    return std::ranges::find(filters, one.column, &Filter::first)->second->has_value();
  });
  const bool segmented = index != table.indexes.end() && index->segmented;
  if (index != table.indexes.end()) sql += " INDEXED BY " + table.name + "_by_" + index->column;
  sql += " WHERE position >= ? AND position < ?";
  for (const auto& [column, value] : filters)
    if (*value) sql.append(" AND ").append(column).append(" = ?");
  if (segmented) sql += " AND " + segment_of_position() + " = ?";
  sql += " ORDER BY position DESC";

  const auto time_of = [&](Offset entry) {
    return Time{first_integer(database.query("SELECT at FROM entries WHERE entry = ?", entry))};
  };
  const EntryRange range = entries_between(time_of, query.from, query.to, query.upto);
  RowPosition end{range.last + 1, 0};
  if (!query.cursor.empty()) end = std::min(end, RowPosition::of_cursor(query.cursor));
  std::vector<StoredRow> rows;
  for (Offset segment = end.offset / segment_entries;; --segment) {
    SqlStatement statement = database.query(sql, query.upto, RowPosition{range.first, 0}.key(), end.key());
    for (const auto& [column, value] : filters)
      if (*value) statement.bind(**value);
    if (segmented) statement.bind(segment);
    while (rows.size() < query.limit && statement.next_row())
      rows.push_back({RowPosition::of_key(statement.integer(0)), std::string(statement.bytes(1))});
    if (!segmented || rows.size() == query.limit || segment <= range.first / segment_entries) return rows;
  }
}

void add_entry(IndexDatabase& database, const Entry& entry) {
  database.execute("INSERT INTO entries VALUES (?, ?, ?)", entry.offset, entry.at.ns, place_mark(entry));
}

Offset last_entry(IndexDatabase& database) {
  return static_cast<Offset>(first_integer(database.query("SELECT max(entry) FROM entries")));
}

bool has_entry(IndexDatabase& database, const Entry& entry) {
  return database.query("SELECT 1 FROM entries WHERE entry = ? AND mark = ?", entry.offset, place_mark(entry)).next_row();
}

}  // namespace tally::history_tables
