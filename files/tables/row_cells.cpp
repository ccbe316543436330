#include "files/tables/row_cells.hpp"

#include <algorithm>
#include <bit>

#ifdef __SSE2__
#include <emmintrin.h>
#endif

namespace tally {
namespace {

constexpr std::size_t cell_block_bytes = 16;

// One bit for each byte of a block.
struct BlockMarks {
  unsigned separators = 0, quotes = 0;
  unsigned blanks = 0;  // and other bytes that may be part of one: control characters, and all beyond ASCII
};

BlockMarks marks_by_byte(std::string_view block, char separator) {
  BlockMarks marks;
  for (std::size_t i = 0; i < block.size(); ++i) {
    marks.separators |= unsigned{block[i] == separator} << i;
    marks.quotes |= unsigned{block[i] == '"'} << i;
    marks.blanks |= unsigned{static_cast<signed char>(block[i]) <= ' '} << i;
  }
  return marks;
}

// The block that starts at `at`, or the rest of the row.
BlockMarks marks_at(std::string_view row, std::size_t at, char separator) {
#ifdef __SSE2__
  if (row.size() >= cell_block_bytes) {
    const std::size_t from = std::min(at, row.size() - cell_block_bytes);  // the last block overlaps the one before it
    const __m128i bytes = _mm_loadu_si128(reinterpret_cast<const __m128i*>(row.data() + from));
    const auto bits = [&](__m128i matches) { return static_cast<unsigned>(_mm_movemask_epi8(matches)) >> (at - from); };
    return {bits(_mm_cmpeq_epi8(bytes, _mm_set1_epi8(separator))), bits(_mm_cmpeq_epi8(bytes, _mm_set1_epi8('"'))),
            bits(_mm_cmplt_epi8(bytes, _mm_set1_epi8(' ' + 1)))};
  }
#endif
  return marks_by_byte(row.substr(at, cell_block_bytes), separator);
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
  std::size_t count = 0;
  const char* begin = row.data();
  const auto end_cell = [&](const char* end) __attribute__((always_inline)) {
    if (count == cells_.size()) cells_.resize(count + 1);
    cells_[count++] = {begin, end};
    begin = end + 1;
  };
  // Cells are too short for one memchr each to pay off.
  unsigned after_edge = 1, after_blank = 0, padded = 0;
  for (std::size_t at = 0; at < row.size(); at += cell_block_bytes) {
    const BlockMarks marks = marks_at(row, at, separator_);
    if (marks.quotes != 0) {
      cells_.clear();
      unquoted_ = row;
      return split_quoted();
    }
    for (unsigned found = marks.separators; found != 0; found &= found - 1) end_cell(row.data() + at + std::countr_zero(found));
    const unsigned blanks = marks.blanks & ~marks.separators;
    padded |= (blanks & (marks.separators << 1 | after_edge)) | (marks.separators & (blanks << 1 | after_blank));
    after_edge = marks.separators >> (cell_block_bytes - 1);
    after_blank = blanks >> (cell_block_bytes - 1);
  }
  end_cell(row.data() + row.size());
  cells_.resize(count);
  if (padded != 0 || (!row.empty() && static_cast<signed char>(row.back()) <= ' '))
    for (std::string_view& cell : cells_) cell = trimmed(cell);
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
