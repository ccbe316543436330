// Detects the layout of a table of weights. Unlike other tables, it often has no header or an unnamed column.
#include "files/plans/weight_rows.hpp"

#include <yaml-cpp/yaml.h>

#include <algorithm>

#include "files/plans/plan_weights.hpp"
#include "files/plans/weight_column.hpp"
#include "files/tables/column_names.hpp"
#include "files/tables/file_bytes.hpp"
#include "files/tables/row_labels.hpp"
#include "files/tables/row_texts.hpp"
#include "files/yaml_load.hpp"
#include "messages/nearest_name.hpp"

namespace tally {
namespace {

constexpr std::size_t weight_file_bytes_max = std::size_t{1} << 20;
// In the form of name_key(), and in order of preference.
constexpr std::string_view product_headings =
    "product products ticker* symbol* krzel kuerzel produkt produit producto instrument asset assets security fund etf stock "
    "wertpapier name";

struct WeightLine {
  std::size_t number = 0;
  std::vector<std::string> cells{};  // the last is not empty

  std::string cell(std::optional<std::size_t> column) const { return column && *column < cells.size() ? cells[*column] : ""; }
};
using WeightLines = std::span<const WeightLine>;

bool is_weight_cell(const std::string& cell) { return written_weight(cell).has_value(); }
bool has_weight_cell(const WeightLine& line) { return std::ranges::any_of(line.cells, is_weight_cell); }

std::vector<std::string> cells_with_text(WeightLine line) {
  std::erase(line.cells, "");
  return std::move(line.cells);
}

// A lone cell with words. A lone symbol lacks its weight instead, and so does a row that has another separator.
bool is_note_line(const WeightLine& line) {
  const std::vector<std::string> cells = cells_with_text(line);
  if (cells.size() != 1 || cells[0].find_first_of("abcdefghijklmnopqrstuvwxyz") == std::string::npos) return false;
  const auto last_word = written_weight(cells[0].substr(cells[0].find_last_of(",;\t| ") + 1));
  return !last_word || *last_word > WrittenWeight::whole(1);
}

// Removes the footnotes. Among the rows, a lone cell is a product without its weight, and so is a single word below them.
void drop_footnotes(std::vector<WeightLine>& lines, TableReading& reading) {
  while (!lines.empty() && is_note_line(lines.back()) && lines.back().cells.back().find(' ') != std::string::npos) {
    reading.skip(lines.back().number, lines.back().cells.back(), "a footnote");
    lines.pop_back();
  }
}

// Empty unless the text is a mapping of products to weights, in JSON, YAML or Python.
std::vector<PlanTableRow> mapped_weights(const std::string& text) try {
  const YAML::Node root = load_yaml(text);
  std::vector<PlanTableRow> rows;
  if (!root.IsMap()) return rows;
  for (const auto& pair : root)
    rows.push_back({static_cast<std::size_t>(pair.first.Mark().line) + 1, pair.first.Scalar(), pair.second.Scalar()});
  const auto is_record_key = [](const PlanTableRow& row) { return name_key(row.product) == "weight"; };
  if (std::ranges::none_of(rows, is_weight_cell, &PlanTableRow::weight) || std::ranges::any_of(rows, is_record_key)) rows.clear();
  return rows;
} catch (const YAML::Exception&) {
  return {};
}

// The separator is the one that gives the most rows a weight. The comma comes late, because it may be the decimal separator.
std::vector<WeightLine> weight_lines(const std::shared_ptr<FileBytes>& file) {
  std::vector<std::pair<std::size_t, std::string>> texts;
  for (RowTexts rows(file); rows.next();)
    if (!rows.text().starts_with("# ") && !rows.text().starts_with("sep=")) texts.emplace_back(rows.line(), rows.text());
  std::vector<WeightLine> best;
  std::ptrdiff_t best_count = 0;
  for (const char separator : std::string_view("\t;|, ")) {
    if (separator == ' ' && best_count > 0) break;
    std::vector<WeightLine> lines;
    RowCells cells(separator);
    for (const auto& [number, text] : texts) {
      WeightLine line{number, {text}};
      if (cells.split(text)) line.cells = std::vector<std::string>(cells.begin(), cells.end());
      if (separator == ' ') std::erase(line.cells, "");
      while (!line.cells.empty() && line.cells.back().empty()) line.cells.pop_back();
      if (!line.cells.empty()) lines.push_back(std::move(line));
    }
    const auto count =
        std::ranges::count_if(lines, [](const WeightLine& line) { return line.cells.size() > 1 && has_weight_cell(line); });
    if (count > best_count || (best_count == 0 && separator == ',')) best = std::move(lines);
    best_count = std::max(best_count, count);
  }
  return best;
}

std::optional<std::size_t> headed_column(const WeightLine& header, std::string_view headings) {
  const auto rank = [&](const std::string& cell) { return index_in_name_list(headings, name_key(cell)); };
  const auto best = std::ranges::min_element(header.cells, {}, rank);
  if (rank(*best) == std::string_view::npos) return std::nullopt;
  return static_cast<std::size_t>(best - header.cells.begin());
}

// Uses the heading that --columns gives for `name`, if there is one.
std::optional<std::size_t> mapped_weight_column(const WeightLine& header, const ColumnMapping& mapping, const char* name) {
  const std::string* const heading = mapping.of(name);
  if (!heading) return std::nullopt;
  auto found = std::ranges::find(header.cells, *heading);
  if (found == header.cells.end()) found = std::ranges::find(header.cells, name_key(*heading), name_key);
  return found == header.cells.end() ? std::nullopt : std::optional<std::size_t>(found - header.cells.begin());
}

// How many of the two columns the line names. pandas calls an unnamed column 0, and leaves the name of the index empty.
int named_weight_columns(const WeightLine& line, const ColumnMapping& mapping) {
  const auto is_value = [](const std::string& cell) { return cell != "0" && is_weight_cell(cell); };
  if (line.cells.size() < 2) return 0;
  if (mapped_weight_column(line, mapping, "weight")) return 2;
  if (std::ranges::any_of(line.cells, is_value)) return 0;
  const auto product = headed_column(line, product_headings);
  if (product && std::ranges::any_of(line.cells, may_head_weights)) return 2;
  return std::any_of(line.cells.begin() + 1, line.cells.end(), may_head_weights) || (product == 0U && line.cells.size() == 2) ? 1
                                                                                                                              : 0;
}

std::size_t weight_column_of(const WeightLine& header, WeightLines lines, const ColumnMapping& mapping, const std::string& file) {
  if (const auto mapped = mapped_weight_column(header, mapping, "weight")) return *mapped;
  if (const std::string* const heading = mapping.of("weight"))
    throw InputError(InputProblem::missing_column, file, header.number,
                     "column '" + *heading + "' is missing. The file has " + quoted_names(header.cells));
  std::vector<WeightColumn> columns;
  for (std::size_t i = 0; i < header.cells.size(); ++i) {
    if (!may_head_weights(header.cells[i])) continue;
    columns.push_back({i, header.cells[i]});
    for (const WeightLine& line : lines)
      if (line.cells != header.cells) columns.back().cells.push_back(line.cell(i));
  }
  return columns.empty() ? 1 : choose_weight_column(std::move(columns), file, header.number);
}

// The heading Provider may stand above the issuers of funds.
std::optional<std::size_t> source_column_of(const WeightLine& header, WeightLines lines, const PlanTableOptions& options,
                                            const std::string& file, TableReading& reading) {
  if (const ColumnMapping mapping(options.table.columns); mapping.of("source"))
    return mapped_weight_column(header, mapping, "source");
  if (const auto source = headed_column(header, "source signalsource strategy")) return source;
  const auto provider = headed_column(header, "provider");
  const auto names_source = [&](const WeightLine& line) {
    return !line.cell(provider).empty() && (!options.is_source || options.is_source(line.cell(provider)));
  };
  if (std::ranges::any_of(lines, names_source)) return provider;
  for (const std::string& cell : header.cells)  // otherwise a strategy's part would be held
    if (std::min(letters_between(cell, "source"), letters_between(cell, "strategy")) <= 2)
      throw InputError(InputProblem::missing_column, file, header.number,
                       "column '" + cell + "' is not known. Name it 'source' if it has the signal sources, or remove it");
  if (provider) reading.columns.push_back({"note", header.cells[*provider]});
  return std::nullopt;
}

std::vector<PlanTableRow> weights_under_header(const WeightLine& header, WeightLines lines, const PlanTableOptions& options,
                                               const std::string& file, TableReading& reading) {
  const ColumnMapping mapping(options.table.columns);
  const std::size_t weight = weight_column_of(header, lines, mapping, file);
  const std::size_t product =
      mapped_weight_column(header, mapping, "product").value_or(headed_column(header, product_headings).value_or(0));
  reading.columns = {{"product", header.cells[product]}, {"weight", header.cells[weight]}};
  const auto source = source_column_of(header, lines, options, file, reading);
  if (source) reading.columns.push_back({"source", header.cells[*source]});
  std::vector<PlanTableRow> rows;
  for (const WeightLine& line : lines) {
    if (line.cells == header.cells) continue;
    if (line.cells.size() > header.cells.size())
      throw InputError(InputProblem::wrong_width, file, line.number,
                       "the row has more cells than the header. Name each column, and put a decimal comma in quotes");
    const bool buys = written_weight(line.cell(weight)) > WrittenWeight{};
    if (const auto reason = buys ? reason_to_skip_row(header.cells, line.cells, false, mapping, file, line.number) : "";
        !reason.empty())
      reading.skip(line.number, line.cell(product), reason);
    else
      rows.push_back(
          {line.number, line.cell(product), line.cell(weight), line.cell(source), is_percent_heading(header.cells[weight])});
  }
  return rows;
}

std::vector<PlanTableRow> weights_side_by_side(const WeightLine& products, const WeightLine& weights) {
  std::vector<PlanTableRow> rows;
  for (std::size_t i = 0; i < std::max(products.cells.size(), weights.cells.size()); ++i) {
    const bool is_index = i == 0 && (products.cells[0].empty() || name_key(products.cells[0]) == "date");
    if (!is_index) rows.push_back({weights.number, products.cell(i), weights.cell(i)});
  }
  return rows;
}

std::vector<PlanTableRow> weights_without_header(WeightLines lines, const std::string& file) {
  std::vector<PlanTableRow> rows;
  for (const WeightLine& line : lines) {
    std::vector<std::string> cells = cells_with_text(line);
    if (rows.empty() && cells.size() > 2 && !has_weight_cell(line) && headed_column(line, product_headings))
      throw UnclearTable(
          file, line.number,
          "column 'weight' is missing. The file has " + quoted_names(cells) + ". Name it with --columns weight=HEADING",
          {{"Which column has the weight?", "weight", cells}});
    if (cells.size() > 2 || (rows.empty() && cells.size() == 2 && !has_weight_cell(line)))
      throw InputError(InputProblem::missing_column, file, line.number,
                       "expected a product and its weight, such as SPY,0.6, or a header with the columns product and weight");
    if (cells.size() == 1) cells.emplace(line.cells.size() > 1 && has_weight_cell(line) ? cells.begin() : cells.end());
    rows.push_back({line.number, cells[0], cells[1]});
  }
  return rows;
}

}  // namespace

std::vector<PlanTableRow> read_plan_table_rows(const std::filesystem::path& file, const PlanTableOptions& options,
                                               TableReading& reading) {
  const std::shared_ptr<FileBytes> bytes = open_table_bytes(file, options.table);
  const std::string text = TextLines(bytes).read_all(weight_file_bytes_max);
  if (text.size() > weight_file_bytes_max)
    throw InputError(InputProblem::unreadable, file.string(), 0, "a table of weights has at most 1 MiB. Check that this is one");
  if (std::vector<PlanTableRow> mapped = mapped_weights(text); !mapped.empty()) return mapped;

  std::vector<WeightLine> lines = weight_lines(bytes);
  drop_footnotes(lines, reading);
  const ColumnMapping mapping(options.table.columns);
  const auto named_columns = [&](const WeightLine& line) { return named_weight_columns(line, mapping); };
  const auto is_data = [&](const WeightLine& line) {
    return line.cells.size() > 1 && has_weight_cell(line) && named_columns(line) == 0;
  };
  const auto header = std::ranges::max_element(lines, {}, named_columns);
  const int named = header == lines.end() ? 0 : named_columns(*header);
  if (named == 2 || (named == 1 && std::none_of(lines.begin(), header, is_data)))
    return weights_under_header(*header, {header + 1, lines.end()}, options, file.string(), reading);
  lines.erase(lines.begin(), std::ranges::find_if_not(lines, is_note_line));
  if (lines.size() == 2 && !has_weight_cell(lines[0]) && std::ranges::count_if(lines[1].cells, is_weight_cell) > 1)
    return weights_side_by_side(lines[0], lines[1]);
  return weights_without_header(lines, file.string());
}

}  // namespace tally
