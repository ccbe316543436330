// What the columns of each kind of table are called: first in our own files, then in those of other programs.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace tally {

struct KnownColumn {
  std::string_view name;  // ours
  std::string_view also;  // keys of others' names, blanks between; the best ones first
  bool number = false;
};

struct TableKind {
  std::string_view what;  // "bars"
  std::span<const KnownColumn> columns;
  std::span<const std::string_view> needs;  // a header has all columns of one of these lines
  bool timed = false;                       // a row has one moment
  std::string_view date_columns{};          // of a table that is not timed, separated by blanks
};

extern const TableKind bar_table, tick_table, fill_table, equity_table, weight_table;
extern const TableKind chain_table;  // of options and futures, their prices, holidays
extern const TableKind plain_table;  // whatever its first line names

// Columns that say when, the surest first.
extern const std::string_view time_names;

// A name without case, blanks and signs: "<Open>", "OPEN" and "open" are one. Letters outside ASCII are dropped, too, so that it
// does not matter in which code page they were written; of a name without others they are all that counts.
std::string name_key(std::string_view name);

// The place of `key` among names with blanks between, from 0; "volume*" is any that begins so. npos: it is none of them.
std::size_t place_among(std::string_view names, std::string_view key);

}  // namespace tally
