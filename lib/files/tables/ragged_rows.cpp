// Reading of CSV files whose rows differ in width, such as a broker's statement that holds several tables.
#include "files/tables/ragged_rows.hpp"

#include <algorithm>

#include "files/tables/file_bytes.hpp"
#include "files/tables/input_error.hpp"
#include "files/tables/number_text.hpp"
#include "files/tables/row_cells.hpp"
#include "files/tables/row_texts.hpp"

namespace tally {
namespace {

// Picks the separator that yields the most cells. All buffered rows are counted, because the first line may be a title.
char ragged_separator(const RowTexts& rows) {
  const auto cell_count = [&](char separator) {
    RowCells cells(separator);
    std::size_t count = 0;
    for (std::size_t i = 0; i < rows.held(); ++i)
      if (cells.split(rows.held(i))) count += cells.size();
    return count;
  };
  return std::ranges::max({',', ';', '\t', '|'}, {}, cell_count);
}

// Interactive Brokers does not escape the quotes within a description.
std::string with_escaped_quotes(std::string_view row, char separator) {
  std::string escaped;
  for (std::size_t i = 0; i < row.size(); ++i) {
    const bool inside = i > 0 && row[i - 1] != separator && i + 1 < row.size() && row[i + 1] != separator;
    escaped.append(row[i] == '"' && inside ? 2 : 1, row[i]);
  }
  return escaped;
}

bool looks_like_amount(std::string_view cell) {
  if (cell.find_first_of(".,") == std::string_view::npos) return false;
  auto number = number_text(cell, '.');
  if (!number) number = number_text(cell, ',');
  return number && number->unit.find_first_of(" .,;:/-%") == std::string_view::npos;
}

}  // namespace

void RaggedRow::add(std::string_view cell) {
  text_ += cell;
  ends_.push_back(static_cast<std::uint32_t>(text_.size()));
}

std::size_t RaggedRow::used_size() const {
  return text_.empty() ? 0 : static_cast<std::size_t>(std::ranges::find(ends_, ends_.back()) - ends_.begin()) + 1;
}

std::string_view RaggedRow::operator[](std::size_t i) const {
  if (i >= ends_.size()) return {};
  const std::size_t start = i == 0 ? 0 : ends_[i - 1];
  return {text_.data() + start, ends_[i] - start};
}

std::vector<std::string> RaggedRow::cells() const {
  std::vector<std::string> all;
  for (std::size_t i = 0; i < size(); ++i) all.emplace_back((*this)[i]);
  return all;
}

RaggedRow RaggedRow::without_first(std::size_t count) const {
  RaggedRow rest(line_);
  for (std::size_t i = count; i < size(); ++i) rest.add((*this)[i]);
  return rest;
}

void FormatEvidence::add(const RaggedRow& row) {
  std::string_view date;
  for (std::size_t i = 0; i < row.size(); ++i) {
    const std::string_view cell = row[i];
    const std::size_t mark = cell.substr(0, 3).find_first_of("-/.");
    if (mark != std::string_view::npos && mark > 0 && cell.find(cell[mark], mark + 1) <= mark + 3) {
      date = cell;
      dates.add(cell, row.line());
    } else if (looks_like_amount(cell)) {
      decimals.add(cell, date);
    }
  }
}

char read_ragged_rows(const std::filesystem::path& file, const TableOptions& options,
                      const std::function<void(RaggedRow, std::size_t)>& on_row) {
  constexpr std::size_t sample_bytes = 8'192;
  RowTexts rows(open_table_bytes(file, options));
  rows.hold(sample_bytes);
  const char separator = ragged_separator(rows);
  RowCells cells(separator);
  while (rows.next()) {
    std::size_t line = rows.line();
    for (std::string_view rest = rows.text(); !rest.empty(); ++line) {
      std::string_view text = rest;
      std::string escaped;
      if (!cells.split(text)) {  // a stray quote may have joined several lines
        text = rest.substr(0, rest.find('\n'));
        escaped = with_escaped_quotes(text, separator);
        if (!cells.split(escaped))
          throw InputError(InputProblem::broken_quotes, file.string(), line,
                           "a quoted field has no closing quote. Add the closing quote");
      }
      rest.remove_prefix(std::min(text.size() + 1, rest.size()));
      RaggedRow row(line);
      for (const std::string_view cell : cells) row.add(cell);
      if (row.used_size() > 0) on_row(std::move(row), text.size() + 1);
    }
  }
  return separator;
}

}  // namespace tally
