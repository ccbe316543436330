// The column names of each kind of table: the standard names, and the aliases that other programs use.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace tally {

struct KnownColumn {
  std::string_view name;  // the standard name
  std::string_view also;  // space-separated aliases in name_key() form, in order of preference
  bool number = false;
};

struct TableKind {
  std::string_view what;  // the kind's name, such as "bars"
  std::span<const KnownColumn> columns;
  std::span<const std::string_view> needs;  // alternative sets of required columns, each space-separated
  bool timed = false;                       // every row has a timestamp
  std::string_view date_columns{};          // space-separated date columns, used if `timed` is false
  // People choose the headings. An incomplete header is found too, so that the error can name the missing column, and every
  // column that could be a numeric one shows the decimal separator.
  bool free_headings = false;
};

extern const TableKind bar_table, tick_table, fill_table, equity_table, weight_table;
extern const TableKind chain_table;  // option and futures chains, their prices, and holidays
extern const TableKind plain_table;  // any table with column names in its first line

// Space-separated names of time columns, the most reliable first.
extern const std::string_view time_names;

// Normalizes a name to lower case without spaces or punctuation, so that "<Open>", "OPEN" and "open" are equal. Non-ASCII letters
// are dropped too, which makes the key independent of the code page. A non-ASCII name without any ASCII letter or digit is kept,
// with Cyrillic letters in lower case.
std::string name_key(std::string_view name);

// Returns the zero-based index of `key` in the space-separated `names`, or npos. A name such as "volume*" matches by prefix.
std::size_t index_in_name_list(std::string_view names, std::string_view key);

inline bool is_in_name_list(std::string_view names, std::string_view key) {
  return index_in_name_list(names, key) != std::string_view::npos;
}

}  // namespace tally
