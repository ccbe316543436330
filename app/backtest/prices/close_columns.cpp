// Finds the products in a price file with a column of closes for each, and cuts such a file by product.
#include "app/backtest/prices/close_columns.hpp"

#include <algorithm>
#include <array>

#include "files/csv_text.hpp"
#include "files/tables/symbol_header.hpp"
#include "files/tables/table_file.hpp"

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

// The names of the file's columns. There are none if it has whole bars, or an error that the reader of its bars will report.
std::vector<std::string> names_of_close_columns(const std::string& file, TableOptions options) try {
  options.product = options.symbol = "";
  const TableFile table(file, bar_table, options);
  const auto has_column = [&](const char* name) { return table.column(name).has_value(); };
  if (std::ranges::all_of(std::array{"open", "high", "low", "close"}, has_column)) return {};
  return table.written();
} catch (const InputError&) {
  return {};
}

}  // namespace

std::vector<std::string> with_close_columns_listed(const std::vector<std::string>& arguments, const TableOptions& options,
                                                   const std::function<std::vector<std::string>()>& products) {
  std::vector<std::string> all, wanted;
  for (const std::string& argument : arguments) {
    const std::size_t before = all.size();
    if (std::error_code unreadable; std::filesystem::is_regular_file(argument, unreadable)) {
      if (wanted.empty()) wanted = products();
      const std::vector<std::string> names = names_of_close_columns(argument, options);
      for (std::string product : wanted)
        if (close_column_of(names, product) && std::ranges::count(all, product.append("=").append(argument)) == 0)
          all.push_back(product);
    }
    if (all.size() == before) all.push_back(argument);
  }
  return all;
}

CloseColumns::CloseColumns(const std::string& file, const std::string& product) : file_(file) {
  try {
    cut(product);
  } catch (const InputError&) {  // each product's reader reports or skips the row
    names_.clear();
  }
}

void CloseColumns::cut(const std::string& product) {
  TableFile table(file_);
  const std::vector<std::string>& names = table.written();
  if (!close_column_of(names, product) || std::ranges::count(names.begin() + 1, names.end(), "date", name_key) > 0) return;
  names_ = names;
  has_decimal_commas_ = table.decimal() == ',';
  tables_.resize(names.size());
  for (std::size_t i = 1; i < names.size(); ++i) tables_[i] = csv_cell(names.front()) + ',' + csv_cell(names[i]);
  std::string start;
  for (std::size_t line = 1; table.next(); line = table.line()) {
    start.assign(table.line() - line, '\n');  // an error names the row's line in the whole file
    append_csv_cell(start, table.cell(0));
    start += ',';
    for (std::size_t i = 1; i < names.size(); ++i) append_csv_cell(tables_[i].append(start), table.cell(i));
  }
}

std::shared_ptr<FileBytes> CloseColumns::take(const std::string& product) {
  const auto column = close_column_of(names_, product);
  if (!column || tables_[*column].empty()) return nullptr;
  return std::make_shared<CutFileBytes>(file_, std::exchange(tables_[*column], {}) + '\n');
}

}  // namespace tally::backtest
