// Splits a CSV row into cells, removing the quotes and whitespace around each.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace tally {

class RowCells {
 public:
  explicit RowCells(char separator = ',') : separator_(separator) {}

  // The cells are views into `row`, or into an internal copy if the row has quotes. Returns false if a quote is not closed, or if
  // text follows a closing quote.
  bool split(std::string_view row);

  void pad(std::size_t size);  // appends empty cells up to `size`

  std::size_t size() const { return size_; }
  std::string_view operator[](std::size_t i) const { return cells_[i]; }
  auto begin() const { return cells_.begin(); }
  auto end() const { return cells_.begin() + static_cast<std::ptrdiff_t>(size_); }

 private:
  bool split_quoted(std::string_view row);

  char separator_;
  std::vector<std::string_view> cells_;  // only the first size_ elements are valid
  std::size_t size_ = 0;
  std::string unquoted_;
};

// Strips spaces, tabs and no-break spaces from both ends.
std::string_view trimmed(std::string_view text);

}  // namespace tally
