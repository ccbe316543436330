// The cells of a row: what stands between separators, without the quotes and blanks around it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace tally {

class RowCells {
 public:
  explicit RowCells(char separator = ',') : separator_(separator) {}

  // They look into `row`, or into a copy where quotes had to be taken out. False where a quote is not closed, or text follows
  // one.
  bool split(std::string_view row);

  void pad(std::size_t size);  // with empty cells

  std::size_t size() const { return size_; }
  std::string_view operator[](std::size_t i) const { return cells_[i]; }
  auto begin() const { return cells_.begin(); }
  auto end() const { return cells_.begin() + static_cast<std::ptrdiff_t>(size_); }

 private:
  bool split_quoted(std::string_view row);

  char separator_;
  std::vector<std::string_view> cells_;  // the first size_ are the row's
  std::size_t size_ = 0;
  std::string unquoted_;
};

// Without blanks at either end, those that do not break a line included.
std::string_view trimmed(std::string_view text);

}  // namespace tally
