// Detection of a table's header, and mapping of its columns to their standard names. Results go to `search.layout`. There,
// `written` has the file's own column names, `taken` collects notes for the user, and `documented` stays true only for the
// standard format. rows.held() gives the buffered first rows.
#include "files/tables/foreign_formats.hpp"
#include "files/tables/headerless.hpp"
#include "files/tables/layout_search.hpp"
#include "files/tables/product_name.hpp"
#include "files/tables/symbol_header.hpp"

namespace tally {
namespace {

constexpr std::size_t title_rows_max = 60, listed_symbols_max = 10;
constexpr std::string_view separators = ",;\t|";

char most_frequent_separator(std::string_view row) {
  const auto count = [&](char separator) { return std::count(row.begin(), row.end(), separator); };
  return *std::max_element(separators.begin(), separators.end(), [&](char a, char b) { return count(a) < count(b); });
}

// The standard name of another column is never accepted as an alias of `column`.
bool names_another_column(LayoutSearch& search, const std::string& key, const KnownColumn& column) {
  return std::any_of(search.kind.columns.begin(), search.kind.columns.end(),
                     [&](const KnownColumn& other) { return other.name != column.name && name_key(other.name) == key; });
}

// Finds `column` among the unassigned header cells. Uses the name given by --columns if there is one, otherwise the standard
// name, otherwise the best alias.
std::optional<std::size_t> find_header_column(LayoutSearch& search, const KnownColumn& column,
                                              const std::vector<std::string>& keys) {
  const std::string standard_key = name_key(column.name);
  const std::string* const mapped = search.mapping.of(column.name);
  const std::string mapped_key = mapped ? name_key(*mapped) : "";
  if (mapped && mapped_key == "none") return std::nullopt;
  std::optional<std::size_t> best;
  std::size_t best_rank = std::string_view::npos;
  for (std::size_t i = 0; i < keys.size(); ++i) {
    if (!search.layout.names[i].empty() || keys[i].empty()) continue;
    const std::size_t alias_index = mapped                    ? (keys[i] == mapped_key ? 0 : std::string_view::npos)
                                    : keys[i] == standard_key ? 0
                                                              : index_in_name_list(column.also, keys[i]);
    const std::size_t rank =
        !mapped && keys[i] != standard_key && alias_index != std::string_view::npos ? alias_index + 1 : alias_index;
    if (rank >= best_rank || (!mapped && names_another_column(search, keys[i], column))) continue;
    best = i;
    best_rank = rank;
  }
  return best;
}

// Gives the recognized columns their standard names. Returns true if all required columns are present.
bool name_columns(LayoutSearch& search, const std::vector<std::string>& header) {
  const std::size_t count = header.size();
  std::vector<std::string> keys;
  keys.reserve(count);
  for (const std::string& cell : header) keys.push_back(name_key(cell));
  search.layout.names.assign(count, "");
  for (const bool mapped : {true, false})  // columns mapped by --columns take precedence
    for (const KnownColumn& column : search.kind.columns)
      if ((search.mapping.of(column.name) != nullptr) == mapped)
        if (const auto at = find_header_column(search, column, keys)) search.layout.names[*at] = column.name;
  const auto has_all = [&](std::string_view names) {
    while (!names.empty()) {
      const std::string_view name = names.substr(0, names.find(' '));
      if (!search.layout.column(name)) return false;
      names.remove_prefix(std::min(name.size() + 1, names.size()));
    }
    return true;
  };
  const bool has_required_columns = std::any_of(search.kind.needs.begin(), search.kind.needs.end(), has_all);
  search.layout.written = header;
  for (std::size_t i = 0; i < count; ++i) {
    if (!search.layout.names[i].empty()) continue;
    search.layout.names[i] = header[i];
    if (search.has_standard_name(i)) search.layout.names[i] += '*';  // it has a standard name that --columns maps elsewhere
  }
  return has_required_columns;
}

void select_symbol(LayoutSearch& search, const SymbolHeader& header) {
  const std::vector<std::string>& symbols = header.symbols;
  const auto named = std::ranges::find(symbols, search.options.product, product_name_of);
  const std::string& symbol = !search.options.symbol.empty() ? search.options.symbol
                              : symbols.size() == 1          ? symbols.front()
                              : named != symbols.end()       ? *named
                                                             : search.options.product;
  if (std::ranges::find(symbols, symbol) == symbols.end()) {
    std::string list;
    for (std::size_t i = 0; i < std::min(symbols.size(), listed_symbols_max); ++i) list += (i == 0 ? "" : ", ") + symbols[i];
    if (symbols.size() > listed_symbols_max) list += ", ...";
    search.fail(InputProblem::doubt, search.layout.header_line,
                (search.options.symbol.empty() ? "the file contains more than one symbol ("
                                               : "the file has no symbol " + symbol + " (only ") +
                    list + "). Select one with --symbol");
  }
  name_columns(search, header.names_for(symbol));
  search.layout.rows_before += header.rows_after;
  search.layout.symbol_in_header = true;
  search.layout.documented = false;
  search.layout.taken.push_back("prices read from the columns of " + symbol);
}

void find_section(LayoutSearch& search) {
  if (search.cells.size() < 4) return;
  const std::string_view first = search.cells[0], second = search.cells[1];
  if (second == "Header")
    search.layout.section = {std::string(first), "Data"};
  else if (first == "HEADER")
    search.layout.section = {"DATA", std::string(second)};
}

void check_and_report_column_names(LayoutSearch& search) {
  std::vector<std::string> keys;
  for (const std::string& written : search.layout.written) keys.push_back(name_key(written));
  for (const KnownColumn& column : search.kind.columns) {
    if (!search.mapping.of(column.name) && std::ranges::count(keys, name_key(column.name)) > 1)
      search.fail(InputProblem::repeated_column, search.layout.header_line,
                  "column '" + std::string(column.name) + "' appears twice in the header");
    const auto at = search.layout.column(column.name);
    if (!at || search.layout.written[*at] == column.name) continue;
    if (keys[*at] != name_key(column.name)) {
      search.layout.documented = false;
      search.layout.taken.push_back(std::string(column.name) + " read from column " + search.layout.written[*at]);
    }
  }
}

void apply_positional_column_names(LayoutSearch& search) {
  search.layout.separator = most_frequent_separator(search.rows.held(0));
  search.layout.names = search.mapping.in_order;
  search.layout.written.resize(search.layout.names.size());
  search.cells = RowCells(search.layout.separator);
  const bool header = search.cells.split(search.rows.held(0)) &&
                      std::none_of(search.cells.begin(), search.cells.end(), [](std::string_view cell) {
                        return number_text(cell, '.') || written_time(cell, DateOrder::day_first);
                      });
  search.layout.rows_before = header ? 1 : 0;
}

// Calls `visit` with each of the first rows, split at each separator that it contains, until that returns true.
template <class Visit>
bool visit_possible_headers(LayoutSearch& search, Visit visit) {
  for (std::size_t row = 0; row < std::min(search.rows.held(), title_rows_max); ++row)
    for (const char separator : separators) {
      if (search.rows.held(row).find(separator) == std::string_view::npos) continue;
      search.cells = RowCells(separator);
      if (!search.cells.split(search.rows.held(row))) continue;
      if (visit(row, separator, std::vector<std::string>(search.cells.begin(), search.cells.end()))) return true;
    }
  return false;
}

void place_header(LayoutSearch& search, std::size_t row, char separator) {
  search.layout.separator = separator;
  search.layout.rows_before = row + 1;
  search.layout.header_line = search.rows.held_line(row);
}

bool find_header(LayoutSearch& search) {
  if (search.kind.columns.empty()) return false;
  return visit_possible_headers(search, [&](std::size_t row, char separator, const std::vector<std::string>& header) {
    const bool has_required_columns = name_columns(search, header);
    std::optional<SymbolHeader> symbols;
    if (&search.kind == &bar_table)
      symbols = has_required_columns ? multi_row_header(search.rows, row, separator) : flattened_header(header);
    if (!has_required_columns && !symbols) return false;
    place_header(search, row, separator);
    if (symbols) select_symbol(search, *symbols);
    find_section(search);
    check_and_report_column_names(search);
    return true;
  });
}

// Takes the first row with the most known columns. The caller reports the one that it lacks.
bool find_incomplete_header(LayoutSearch& search) {
  std::vector<std::string> best;
  std::size_t best_count = 0;
  visit_possible_headers(search, [&](std::size_t row, char separator, const std::vector<std::string>& header) {
    name_columns(search, header);
    std::size_t count = 0;
    for (std::size_t i = 0; i < header.size(); ++i) count += search.has_standard_name(i) ? 1 : 0;
    if (count <= best_count) return false;
    best = header;
    best_count = count;
    place_header(search, row, separator);
    return false;
  });
  if (best.empty()) return false;
  name_columns(search, best);
  check_and_report_column_names(search);
  return true;
}

bool find_headerless(LayoutSearch& search) {
  const auto form = headerless_form(search.rows, search.kind.what);
  if (!form) return false;
  search.layout.separator = form->separator;
  search.layout.names = form->names;
  search.layout.written.assign(search.layout.names.size(), "");
  search.layout.documented = false;
  std::string order;
  for (const std::string& name : search.layout.names)
    if (!name.empty()) order += (order.empty() ? "" : ", ") + name;
  search.layout.taken.push_back("no header found, columns read as " + order);
  return true;
}

// If each product has a column of closes, only the times and one product's column keep a name.
void select_close_column(LayoutSearch& search, std::vector<std::string>& header) {
  const auto column = close_column_of(header, search.options.symbol.empty() ? search.options.product : search.options.symbol);
  if (&search.kind != &bar_table || !column || search.mapping.of("close")) return;
  for (std::size_t i = 1; i < header.size(); ++i)
    if (name_key(header[i]) != "date") header[i] = i == *column ? "close" : "";
  search.layout.symbol_in_header = true;
  search.layout.documented = false;
}

// Fallback that uses the first row as the header. A missing column is reported later, when a caller requests it.
void use_first_row_as_header(LayoutSearch& search) {
  if (const std::string_view row = search.rows.held(0);
      row.starts_with('<') && row.find_first_of("=/!") != std::string_view::npos)
    search.fail(InputProblem::missing_column, 0, "the file is XML or HTML. Export it as CSV");
  search.layout.separator = most_frequent_separator(search.rows.held(0));
  search.cells = RowCells(search.layout.separator);
  search.layout.header_line = search.rows.held_line(0);
  if (!search.cells.split(search.rows.held(0)))
    search.fail(InputProblem::broken_quotes, search.layout.header_line,
                "a quoted field has no closing quote. Add the closing quote");
  search.layout.rows_before = 1;
  search.layout.names.clear();
  for (const std::string_view cell : search.cells) {
    if (std::find(search.layout.names.begin(), search.layout.names.end(), cell) != search.layout.names.end())
      search.fail(InputProblem::repeated_column, search.layout.header_line,
                  "column '" + std::string(cell) + "' appears twice in the header");
    search.layout.names.emplace_back(cell);
  }
  search.layout.written = search.layout.names;
  if (!search.kind.timed && search.kind.what != "facts") return;
  std::vector<std::string> header = search.layout.written;
  select_close_column(search, header);
  name_columns(search, header);
  check_and_report_column_names(search);
}

}  // namespace

void find_table_header(LayoutSearch& search) {
  if (!search.mapping.in_order.empty()) return apply_positional_column_names(search);
  if (find_header(search) || find_headerless(search)) return;
  if (search.kind.free_headings && find_incomplete_header(search)) return;
  if (const auto problem = code_page_problem(search.file, search.kind)) search.fail(InputProblem::missing_column, 0, *problem);
  use_first_row_as_header(search);
}

}  // namespace tally
