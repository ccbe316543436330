// The tables of a history index (docs/internals/formats/history-index.md). Internal to node/views/history.
//
// Rows are never updated. A list's table holds the keys of its rows, and `revisions` holds each row's body after every entry that
// changed it. An index that is ahead of a reader therefore gives the same results as one that ends where the reader is.
#pragma once

#include "node/views/history/database.hpp"
#include "node/views/history/query.hpp"
#include "node/views/history/rows.hpp"

namespace tally::history_tables {

struct Keys {
  std::string_view investor{};
  std::string_view subscription{};
  std::string_view source{};
  std::string_view product{};
  std::string_view name{};
};

struct StoredRow {
  RowPosition position;
  std::string body;
};

// Creates the tables in a new file. Throws IndexError (corrupt) if the file has another layout.
void prepare(IndexDatabase& database);

void add_keys(IndexDatabase& database, HistoryList list, RowPosition position, const Keys& keys);
void add_revision(IndexDatabase& database, RowPosition position, Offset changed, std::string_view body);
// At most `query.limit` rows, newest first.
std::vector<StoredRow> select(IndexDatabase& database, HistoryList list, const HistoryQuery& query);

void add_entry(IndexDatabase& database, const Entry& entry);
Offset last_entry(IndexDatabase& database);
bool has_entry(IndexDatabase& database, const Entry& entry);  // compares its fingerprint as well as its offset

}  // namespace tally::history_tables
