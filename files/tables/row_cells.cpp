#include "files/tables/row_cells.hpp"

#include <bit>
#include <cstdint>
#include <cstring>

namespace tally {
namespace {

// The highest bit of each byte of `word` that equals `byte`.
std::uint64_t bytes_equal_to(std::uint64_t word, char byte) {
  constexpr std::uint64_t ones = 0x0101010101010101, low_bits = 0x7F * ones;
  const std::uint64_t difference = word ^ (static_cast<unsigned char>(byte) * ones);
  return ~(((difference & low_bits) + low_bits) | difference | low_bits);
}

}  // namespace

std::string_view trimmed(std::string_view text) {
  constexpr std::string_view unbroken = "\xC2\xA0";
  for (;;) {
    if (text.empty()) return text;
    if (text.front() == ' ' || text.front() == '\t')
      text.remove_prefix(1);
    else if (text.back() == ' ' || text.back() == '\t')
      text.remove_suffix(1);
    else if (text.starts_with(unbroken))
      text.remove_prefix(2);
    else if (text.ends_with(unbroken))
      text.remove_suffix(2);
    else
      return text;
  }
}

bool RowCells::split(std::string_view row) {
  if (std::memchr(row.data(), '"', row.size())) {
    cells_.clear();
    unquoted_ = row;
    return split_quoted();
  }
  std::size_t count = 0;
  const char* begin = row.data();
  const auto end_cell = [&](const char* end) __attribute__((always_inline)) {
    if (count == cells_.size()) cells_.resize(count + 1);
    cells_[count++] = {begin, end};
    begin = end + 1;
  };
  // Cells are too short for one memchr each to pay off, so eight bytes are compared at a time.
  std::size_t at = 0;
  if constexpr (std::endian::native == std::endian::little)
    for (std::uint64_t word = 0; at + sizeof word <= row.size(); at += sizeof word) {
      std::memcpy(&word, row.data() + at, sizeof word);
      for (std::uint64_t found = bytes_equal_to(word, separator_); found != 0; found &= found - 1)
        end_cell(row.data() + at + std::countr_zero(found) / 8);
    }
  for (; at < row.size(); ++at)
    if (row[at] == separator_) end_cell(row.data() + at);
  end_cell(row.data() + row.size());
  cells_.resize(count);
  // A char is signed: those of other alphabets, of which one is a blank, are looked at, too.
  for (std::string_view& cell : cells_)
    if (!cell.empty() && (cell.front() <= ' ' || cell.back() <= ' ')) cell = trimmed(cell);
  return true;
}

// Cells are unquoted where they stand in the copy: that never makes them longer.
bool RowCells::split_quoted() {
  std::string& text = unquoted_;
  for (std::size_t at = 0;; ++at) {
    while (at < text.size() && text[at] == ' ') ++at;
    std::size_t begin = at, end = at;
    if (at < text.size() && text[at] == '"') {
      for (++at;; text[end++] = text[at++]) {
        if (at >= text.size()) return false;
        if (text[at] != '"') continue;
        if (at + 1 >= text.size() || text[at + 1] != '"') break;
        ++at;
      }
      for (++at; at < text.size() && text[at] == ' ';) ++at;
      if (at < text.size() && text[at] != separator_) return false;
    } else {
      while (end < text.size() && text[end] != separator_) ++end;
      at = end;
    }
    cells_.push_back(trimmed({text.data() + begin, end - begin}));
    if (at >= text.size()) return true;
  }
}

}  // namespace tally
