// Parsing of bar file headers that name a symbol for each column, in a row of their own (pandas) or within the name (AAPL.Open).
#include "files/tables/symbol_header.hpp"

#include <algorithm>
#include <array>
#include <map>

#include "files/tables/column_names.hpp"
#include "files/tables/number_text.hpp"
#include "files/tables/product_name.hpp"
#include "files/tables/row_cells.hpp"
#include "files/tables/written_time.hpp"

namespace tally {
namespace {

constexpr std::string_view header_price_names = "open high low close";
constexpr std::string_view header_level_names = "price attributes ticker tickers symbol symbols";

bool is_key_among(std::string_view names, std::string_view cell) {
  return index_in_name_list(names, name_key(cell)) != std::string::npos;
}

std::vector<std::string> held_cells(const RowTexts& rows, std::size_t row, char separator) {
  RowCells cells(separator);
  if (row >= rows.held() || !cells.split(rows.held(row))) return {};
  return {cells.begin(), cells.end()};
}

// Fills in `symbols`. Returns nothing if no symbol has each of the four prices exactly once.
std::optional<SymbolHeader> with_complete_symbols(SymbolHeader header) {
  std::map<std::string, std::array<int, 4>> counts;
  for (const SymbolHeader::Column& column : header.columns)
    if (const std::size_t price = index_in_name_list(header_price_names, name_key(column.name)); price != std::string::npos)
      ++counts[column.symbol][price];
  for (const auto& [symbol, count] : counts)
    if (!symbol.empty() && count == std::array{1, 1, 1, 1}) header.symbols.push_back(symbol);
  if (header.symbols.empty()) return std::nullopt;
  return header;
}

// A row of data has a time, or at least numbers. Numeric symbols are accepted only after a label such as "Ticker".
bool may_be_symbol_row(const std::vector<std::string>& cells) {
  if (is_key_among(header_level_names, cells.front())) return true;
  return cells.front().empty() && std::ranges::none_of(cells, [](const std::string& cell) {
           const auto number = number_text(cell, '.');
           return (number && number->unit.empty()) || (!cell.empty() && is_missing_value(cell)) || written_time(cell);
         });
}

// "Date,,,,": pandas writes the name of the index in a row of its own.
bool is_index_row(const std::vector<std::string>& cells) {
  return !cells.empty() && !written_time(cells.front()) &&
         std::all_of(cells.begin() + 1, cells.end(), [](const std::string& cell) { return cell.empty(); });
}

std::string_view without_punctuation(std::string_view text) {
  constexpr std::string_view punctuation = " _.,:-()[]'\"";
  text.remove_prefix(std::min(text.find_first_not_of(punctuation), text.size()));
  return text.substr(0, text.find_last_not_of(punctuation) + 1);
}

SymbolHeader::Column split_flattened_name(const std::string& name) {
  const std::string_view text = without_punctuation(name);
  for (const std::string_view field : {"open", "high", "low", "close", "volume"}) {
    if (text.size() <= field.size()) continue;
    const std::size_t rest_size = text.size() - field.size();
    for (const bool field_first : {true, false}) {
      const std::string_view rest = text.substr(field_first ? field.size() : 0, rest_size);
      const std::string_view joint = rest.substr(field_first ? 0 : rest_size - 1, 1);
      if (name_key(text.substr(field_first ? 0 : rest_size, field.size())) == field && without_punctuation(joint).empty())
        return {std::string(field), std::string(without_punctuation(rest))};
    }
  }
  return {name, ""};
}

}  // namespace

std::vector<std::string> SymbolHeader::names_for(const std::string& symbol) const {
  std::vector<std::string> names;
  names.reserve(columns.size());
  for (const Column& column : columns) names.push_back(column.symbol.empty() || column.symbol == symbol ? column.name : "");
  return names;
}

std::optional<SymbolHeader> multi_row_header(const RowTexts& rows, std::size_t row, char separator) {
  const std::vector<std::string> names = held_cells(rows, row, separator);
  if (names.empty()) return std::nullopt;
  for (const bool symbols_after : {true, false}) {
    if (!symbols_after && row == 0) continue;
    const std::vector<std::string> symbols = held_cells(rows, symbols_after ? row + 1 : row - 1, separator);
    if (symbols.size() != names.size() || !may_be_symbol_row(symbols)) continue;
    SymbolHeader header;
    for (std::size_t i = 0; i < names.size(); ++i) header.columns.push_back({names[i], symbols[i]});
    SymbolHeader::Column& index = header.columns.front();
    index.symbol.clear();
    if (is_key_among(header_level_names, index.name)) index.name.clear();
    header.rows_after = symbols_after ? 1 : 0;
    if (const auto next = held_cells(rows, row + header.rows_after + 1, separator); is_index_row(next)) {
      index.name = next.front();
      ++header.rows_after;
    }
    if (auto complete = with_complete_symbols(std::move(header))) return complete;
  }
  return std::nullopt;
}

std::optional<SymbolHeader> flattened_header(const std::vector<std::string>& names) {
  SymbolHeader header;
  for (const std::string& name : names) header.columns.push_back(split_flattened_name(name));
  return with_complete_symbols(std::move(header));
}

std::optional<std::size_t> close_column_of(const std::vector<std::string>& names, const std::string& product) {
  if (names.empty() || product.empty()) return std::nullopt;
  const auto found = std::ranges::find(names.begin() + 1, names.end(), product_name_of(product), product_name_of);
  if (found == names.end() || std::ranges::count(names, "close", name_key) > 0) return std::nullopt;
  return static_cast<std::size_t>(found - names.begin());
}

}  // namespace tally
