// Finds the products in a price file with a column of closes for each, and cuts such a file by product.
#include "app/backtest/prices/close_columns.hpp"

#include <algorithm>

#include "files/tables/column_names.hpp"
#include "files/tables/row_cells.hpp"
#include "files/tables/symbol_header.hpp"
#include "files/text_lines.hpp"

namespace tally::backtest {
namespace {

class CutFileBytes final : public FileBytes {
 public:
  CutFileBytes(const std::string& file, std::string text) : FileBytes(file), text_(std::move(text)) {}

  std::size_t read(std::uint64_t offset, std::span<char> out) override {
    return offset < text_.size() ? text_.copy(out.data(), out.size(), offset) : 0;
  }

 private:
  std::string text_;
};

// The cells of the first line, and their separator. There are none if the file has bars in the columns O, H, L and C.
std::pair<std::vector<std::string>, char> close_column_names(TextLines& lines) {
  std::string_view line;
  const std::size_t separator = lines.next(line) ? line.find_first_of(",;\t|") : std::string_view::npos;
  if (separator == std::string_view::npos) return {};
  RowCells cells(line[separator]);
  const auto has = [&](char letter) { return std::ranges::count(cells, std::string(1, letter), name_key) > 0; };
  if (!cells.split(line) || std::ranges::all_of(std::string_view("ohlc"), has)) return {};
  return {std::vector<std::string>(cells.begin(), cells.end()), line[separator]};
}

}  // namespace

std::vector<std::string> with_close_columns_listed(const std::vector<std::string>& arguments,
                                                   const std::function<std::vector<std::string>()>& products) {
  std::vector<std::string> all, wanted;
  for (const std::string& argument : arguments) {
    const std::size_t before = all.size();
    if (std::error_code unreadable; std::filesystem::is_regular_file(argument, unreadable)) {
      if (wanted.empty()) wanted = products();
      TextLines lines(argument);
      const std::vector<std::string> names = close_column_names(lines).first;
      for (std::string product : wanted)
        if (close_column_of(names, product) && std::ranges::count(all, product.append("=").append(argument)) == 0)
          all.push_back(product);
    }
    if (all.size() == before) all.push_back(argument);
  }
  return all;
}

CloseColumns::CloseColumns(const std::string& file, const std::string& product) : file_(file) {
  TextLines lines(file);
  auto [names, separator] = close_column_names(lines);
  if (!close_column_of(names, product) || std::ranges::count(names.begin() + 1, names.end(), "date", name_key) > 0) return;
  std::vector<std::string> tables(names.size());
  for (std::size_t i = 1; i < names.size(); ++i) tables[i] = names.front() + separator + names[i] + '\n';
  RowCells cells(separator);
  for (std::string_view line; lines.next(line);) {
    if (line.find('"') != std::string_view::npos || !cells.split(line) || cells.size() != names.size()) return;
    for (std::size_t i = 1; i < cells.size(); ++i)
      tables[i].append(cells[0]).append(1, separator).append(cells[i]).push_back('\n');
  }
  names_ = std::move(names);
  tables_ = std::move(tables);
}

std::shared_ptr<FileBytes> CloseColumns::take(const std::string& product) {
  const auto column = close_column_of(names_, product);
  if (!column || tables_[*column].empty()) return nullptr;
  return std::make_shared<CutFileBytes>(file_, std::exchange(tables_[*column], {}));
}

}  // namespace tally::backtest
