// Splits a CSV row into cells. Rows without quotes take a fast path that scans 64 bytes at a time.
#include "files/tables/row_cells.hpp"

#include <algorithm>
#include <bit>
#include <cstdint>

#ifdef __SSE2__
#include <emmintrin.h>
#endif

namespace tally {
namespace {

constexpr std::size_t cell_block_bytes = 64;

// Bit masks for one block of a row. Bit i describes byte i.
struct CsvBlockMasks {
  std::uint64_t separators = 0;
  std::uint64_t blanks = 0;  // possible whitespace: spaces, control characters and non-ASCII bytes
  bool quotes = false;
};

CsvBlockMasks csv_masks_scalar(std::string_view block, char separator) {
  CsvBlockMasks masks;
  for (std::size_t i = 0; i < block.size(); ++i) {
    masks.separators |= std::uint64_t{block[i] == separator} << i;
    masks.blanks |= std::uint64_t{static_cast<signed char>(block[i]) <= ' '} << i;
    masks.quotes |= block[i] == '"';
  }
  return masks;
}

[[gnu::always_inline]] inline CsvBlockMasks csv_masks_of(std::string_view block, char separator) {
#ifdef __SSE2__
  constexpr std::size_t vector_bytes = sizeof(__m128i);
  if (block.size() >= vector_bytes) {
    CsvBlockMasks masks;
    __m128i quotes = _mm_setzero_si128();
#pragma GCC unroll 4
    for (std::size_t at = 0; at < cell_block_bytes; at += vector_bytes) {
      const std::size_t from = std::min(at, block.size() - vector_bytes);  // the last vectors overlap those before them
      const __m128i bytes = _mm_loadu_si128(reinterpret_cast<const __m128i*>(block.data() + from));
      const auto bits = [&](__m128i matches) { return static_cast<std::uint64_t>(_mm_movemask_epi8(matches)) << from; };
      masks.separators |= bits(_mm_cmpeq_epi8(bytes, _mm_set1_epi8(separator)));
      masks.blanks |= bits(_mm_cmplt_epi8(bytes, _mm_set1_epi8(' ' + 1)));
      quotes = _mm_or_si128(quotes, _mm_cmpeq_epi8(bytes, _mm_set1_epi8('"')));
    }
    masks.quotes = _mm_movemask_epi8(quotes) != 0;
    return masks;
  }
#endif
  return csv_masks_scalar(block, separator);
}

}  // namespace

std::string_view trimmed(std::string_view text) {
  constexpr std::string_view no_break_blank = "\xC2\xA0";
  for (;;) {
    if (text.empty()) return text;
    if (text.front() == ' ' || text.front() == '\t')
      text.remove_prefix(1);
    else if (text.back() == ' ' || text.back() == '\t')
      text.remove_suffix(1);
    else if (text.starts_with(no_break_blank))
      text.remove_prefix(2);
    else if (text.ends_with(no_break_blank))
      text.remove_suffix(2);
    else
      return text;
  }
}

bool RowCells::split(std::string_view row) {
  std::size_t count = 0;
  const char* begin = row.data();
  // Calling memchr for each cell would be slower, because cells are short. The two carry bits describe the last byte of the
  // previous block. The start of the row counts as a separator.
  std::uint64_t carry_separator = 1, carry_blank = 0, needs_trimming = 0;
  for (std::size_t at = 0; at == 0 || at < row.size(); at += cell_block_bytes) {
    const char* const block = row.data() + at;
    const CsvBlockMasks masks = csv_masks_of({block, std::min(cell_block_bytes, row.size() - at)}, separator_);
    if (masks.quotes) return split_quoted(row);
    if (cells_.size() <= count + cell_block_bytes) cells_.resize(count + cell_block_bytes + 1);
    std::string_view* const cells = cells_.data();
    for (std::uint64_t found = masks.separators; found != 0; found &= found - 1) {
      const char* const end = block + std::countr_zero(found);
      cells[count++] = {begin, end};
      begin = end + 1;
    }
    const std::uint64_t blanks = masks.blanks & ~masks.separators;
    needs_trimming |= (blanks & (masks.separators << 1 | carry_separator)) | (masks.separators & (blanks << 1 | carry_blank));
    carry_separator = masks.separators >> (cell_block_bytes - 1);
    carry_blank = blanks >> (cell_block_bytes - 1);
  }
  cells_[count] = {begin, row.data() + row.size()};
  size_ = count + 1;
  if (needs_trimming != 0 || (!row.empty() && static_cast<signed char>(row.back()) <= ' '))
    for (std::size_t i = 0; i < size_; ++i) cells_[i] = trimmed(cells_[i]);
  return true;
}

void RowCells::pad(std::size_t size) {
  cells_.resize(size_);
  cells_.resize(size);
  size_ = size;
}

// Cells are unquoted in place in a copy of the row. That is safe because unquoting never lengthens a cell.
bool RowCells::split_quoted(std::string_view row) {
  std::string& text = unquoted_ = row;
  cells_.clear();
  size_ = 0;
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
    ++size_;
    if (at >= text.size()) return true;
  }
}

}  // namespace tally
