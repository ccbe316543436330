// The rows of a file that holds several tables, such as a broker's statement. Lines, cells, the date order and the decimal
// separator follow the same rules as in a TableFile, but the caller finds the headers.
#pragma once

#include <cstdint>
#include <filesystem>
#include <vector>

#include "files/tables/cell_formats.hpp"

namespace tally {

// The cells are stored in one string, because a whole file of rows is held in memory.
class RaggedRow {
 public:
  explicit RaggedRow(std::size_t line = 0) : line_(line) {}

  void add(std::string_view cell);
  std::size_t line() const { return line_; }
  std::size_t size() const { return ends_.size(); }
  std::size_t used_size() const;                     // without the empty cells at the end
  std::string_view operator[](std::size_t i) const;  // empty beyond the last cell
  std::vector<std::string> cells() const;
  RaggedRow without_first(std::size_t count) const;
  bool repeats(const RaggedRow& other) const { return text_ == other.text_ && ends_ == other.ends_; }

 private:
  std::size_t line_;
  std::string text_;
  std::vector<std::uint32_t> ends_;
};

// The formats of a file whose columns are not known yet. Every cell that looks like a date or a number counts.
struct FormatEvidence {
  DateOrderEvidence dates{};
  DecimalEvidence decimals{};

  void add(const RaggedRow& row);
};

// Calls `on_row` with each row that is not blank and with its size in bytes. Returns the separator. Throws TextFileError.
char read_ragged_rows(const std::filesystem::path& file, const TableOptions& options,
                      const std::function<void(RaggedRow, std::size_t)>& on_row);

}  // namespace tally
