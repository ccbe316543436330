// Detects the layout of a table of weights. Unlike other tables, it often has no header or an unnamed column.
#include "files/plans/weight_rows.hpp"

#include <yaml-cpp/yaml.h>

#include <algorithm>

#include "files/plans/plan_weights.hpp"
#include "files/tables/column_names.hpp"
#include "files/tables/input_error.hpp"
#include "files/tables/row_cells.hpp"
#include "files/tables/row_texts.hpp"
#include "files/yaml_load.hpp"
#include "messages/nearest_name.hpp"

namespace tally {
namespace {

constexpr std::size_t weight_file_bytes_max = std::size_t{1} << 20;
// In the form of name_key(), and in order of preference.
constexpr std::string_view product_headings =
    "product products ticker* symbol* produkt produit producto instrument asset assets security fund etf stock wertpapier name";
constexpr std::string_view weight_headings =
    "targetweight* targetallocation* weight weights target allocation weight* gewicht* anteil* poids pondration peso vekt vikt "
    "weging percent percentage share";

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
void drop_footnotes(std::vector<WeightLine>& lines) {
  while (!lines.empty() && is_note_line(lines.back()) && lines.back().cells.back().find(' ') != std::string::npos)
    lines.pop_back();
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
std::vector<WeightLine> weight_lines(const std::filesystem::path& file) {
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
  const auto rank = [&](const std::string& cell) {
    return index_in_name_list(headings, cell == "%" ? "percent" : name_key(cell));
  };
  const auto best = std::ranges::min_element(header.cells, {}, rank);
  if (rank(*best) == std::string_view::npos) return std::nullopt;
  return static_cast<std::size_t>(best - header.cells.begin());
}

// How many of the two columns the line names. pandas calls an unnamed column 0, and leaves the name of the index empty.
int named_weight_columns(const WeightLine& line) {
  const auto is_value = [](const std::string& cell) { return cell != "0" && is_weight_cell(cell); };
  if (line.cells.size() < 2 || std::ranges::any_of(line.cells, is_value)) return 0;
  const auto product = headed_column(line, product_headings), weight = headed_column(line, weight_headings);
  if (product && weight) return 2;
  return weight.value_or(0) > 0 || (product == 0U && line.cells.size() == 2) ? 1 : 0;
}

std::vector<PlanTableRow> weights_under_header(const WeightLine& header, WeightLines lines, const std::string& file) {
  const std::size_t product = headed_column(header, product_headings).value_or(0);
  const std::size_t weight = headed_column(header, weight_headings).value_or(1);
  const std::string& heading = header.cells[weight];
  if (std::ranges::count(header.cells, heading) > 1)
    throw InputError(InputProblem::repeated_column, file, header.number, "column '" + heading + "' appears twice. Remove one");
  const bool in_percent = heading.find('%') != std::string::npos || name_key(heading).find("percent") != std::string::npos;
  const auto source = headed_column(header, "source signalsource strategy provider");
  for (const std::string& cell : header.cells)  // otherwise a strategy's part would be held
    if (!source && std::min(letters_between(cell, "source"), letters_between(cell, "strategy")) <= 2)
      throw InputError(InputProblem::missing_column, file, header.number,
                       "column '" + cell + "' is not known. Name it 'source' if it has the signal sources, or remove it");
  std::vector<PlanTableRow> rows;
  for (const WeightLine& line : lines) {
    if (line.cells == header.cells) continue;
    if (line.cells.size() > header.cells.size())
      throw InputError(InputProblem::wrong_width, file, line.number,
                       "the row has more cells than the header. Name each column, and put a decimal comma in quotes");
    rows.push_back({line.number, line.cell(product), line.cell(weight), line.cell(source), in_percent});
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
    if (cells.size() > 2 || (rows.empty() && cells.size() == 2 && !has_weight_cell(line)))
      throw InputError(InputProblem::missing_column, file, line.number,
                       "expected a product and its weight, such as SPY,0.6, or a header with the columns product and weight");
    if (cells.size() == 1) cells.emplace(line.cells.size() > 1 && has_weight_cell(line) ? cells.begin() : cells.end());
    rows.push_back({line.number, cells[0], cells[1]});
  }
  return rows;
}

}  // namespace

std::vector<PlanTableRow> read_plan_table_rows(const std::filesystem::path& file) {
  const std::string text = TextLines(file).read_all(weight_file_bytes_max);
  if (text.size() > weight_file_bytes_max)
    throw InputError(InputProblem::unreadable, file.string(), 0, "a table of weights has at most 1 MiB. Check that this is one");
  if (std::vector<PlanTableRow> mapped = mapped_weights(text); !mapped.empty()) return mapped;

  std::vector<WeightLine> lines = weight_lines(file);
  drop_footnotes(lines);
  const auto is_data = [](const WeightLine& line) {
    return line.cells.size() > 1 && has_weight_cell(line) && named_weight_columns(line) == 0;
  };
  const auto header = std::ranges::max_element(lines, {}, named_weight_columns);
  const int named = header == lines.end() ? 0 : named_weight_columns(*header);
  if (named == 2 || (named == 1 && std::none_of(lines.begin(), header, is_data)))
    return weights_under_header(*header, {header + 1, lines.end()}, file.string());
  lines.erase(lines.begin(), std::ranges::find_if_not(lines, is_note_line));
  if (lines.size() == 2 && !has_weight_cell(lines[0]) && std::ranges::count_if(lines[1].cells, is_weight_cell) > 1)
    return weights_side_by_side(lines[0], lines[1]);
  return weights_without_header(lines, file.string());
}

}  // namespace tally
