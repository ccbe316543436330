// Detects a file's encoding (UTF-8, UTF-16 or Windows-1252) and converts its text to UTF-8, chunk by chunk.
#include "files/tables/utf8_text.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "files/tables/file_bytes.hpp"
#include "files/tables/foreign_formats.hpp"
#include "files/text_lines.hpp"

namespace tally {
namespace {

constexpr std::string_view utf8_mark = "\xEF\xBB\xBF", little_mark = "\xFF\xFE", big_mark = "\xFE\xFF";

// Code points of the Windows-1252 bytes 0x80 to 0x9F, which are control characters in Latin-1. Zero marks an unassigned byte.
constexpr std::array<char32_t, 32> cp1252_code_points = {
    0x20AC, 0,      0x201A, 0x0192, 0x201E, 0x2026, 0x2020, 0x2021, 0x02C6, 0x2030, 0x0160, 0x2039, 0x0152, 0, 0x017D, 0,
    0,      0x2018, 0x2019, 0x201C, 0x201D, 0x2022, 0x2013, 0x2014, 0x02DC, 0x2122, 0x0161, 0x203A, 0x0153, 0, 0x017E, 0x0178};

// Without an early exit, so that the compiler vectorizes it.
bool is_all_ascii(std::string_view text) {
  unsigned char bits = 0;
  for (const char c : text) bits |= static_cast<unsigned char>(c);
  return bits < 0x80;
}

bool is_utf8(std::string_view text) {
  if (is_all_ascii(text)) return true;
  for (std::size_t at = 0; at < text.size();) {
    const auto lead = static_cast<unsigned char>(text[at++]);
    if (lead < 0x80) continue;
    const int continuation_bytes = lead >= 0xF0 && lead < 0xF8   ? 3
                                   : lead >= 0xE0 && lead < 0xF0 ? 2
                                   : lead >= 0xC2 && lead < 0xE0 ? 1
                                                                 : 0;
    if (continuation_bytes == 0) return false;
    for (int i = 0; i < continuation_bytes; ++i, ++at) {
      if (at == text.size()) return true;
      if ((static_cast<unsigned char>(text[at]) & 0xC0) != 0x80) return false;
    }
  }
  return true;
}

// Detects UTF-16 without a byte order mark: in Latin text, every other byte is zero. `remainder` selects even (0) or odd (1)
// offsets.
bool zeros_at(std::string_view text, std::size_t remainder) {
  std::size_t zeros = 0, others = 0;
  for (std::size_t i = 0; i < std::min<std::size_t>(text.size(), 1'024); ++i)
    if (text[i] == '\0') ++(i % 2 == remainder ? zeros : others);
  return others == 0 && zeros >= 4 && zeros * 10 >= std::min<std::size_t>(text.size(), 1'024) * 4;
}

}  // namespace

Utf8Text::Encoding encoding_of(std::string_view beginning) {
  using enum Utf8Text::Encoding;
  if (beginning.starts_with(utf8_mark)) return utf8;
  if (beginning.starts_with(little_mark) || zeros_at(beginning, 1)) return utf16_little;
  if (beginning.starts_with(big_mark) || zeros_at(beginning, 0)) return utf16_big;
  return is_utf8(beginning) ? utf8 : windows_1252;
}

Utf8Text::Utf8Text(const std::filesystem::path& file) : Utf8Text(std::make_shared<FileBytes>(file)) {}

Utf8Text::Utf8Text(const std::shared_ptr<FileBytes>& file) : bytes_(file), first_(bytes_.more()) {
  if (const auto problem = foreign_format_problem(first_)) throw TextFileError(file->path().filename().string() + ' ' + *problem);
  encoding_ = encoding_of(first_);
  for (const std::string_view mark : {utf8_mark, little_mark, big_mark})
    if (first_.starts_with(mark)) {
      first_.remove_prefix(mark.size());
      break;
    }
}

std::string_view Utf8Text::more() {
  for (;;) {
    const std::string_view piece = first_.empty() ? bytes_.more() : std::exchange(first_, {});
    if (encoding_ == Encoding::utf8 || piece.empty()) return piece;
    text_.clear();
    if (encoding_ == Encoding::windows_1252)
      decode_1252(piece);
    else
      decode_utf16(piece);
    if (!text_.empty()) return text_;
  }
}

void Utf8Text::append_code_point(char32_t code_point) {
  const auto byte = [&](char32_t value) { text_ += static_cast<char>(value); };
  if (code_point < 0x80) return byte(code_point);
  if (code_point < 0x800) {
    byte(0xC0 | code_point >> 6);
  } else {
    if (code_point < 0x10000) {
      byte(0xE0 | code_point >> 12);
    } else {
      byte(0xF0 | code_point >> 18);
      byte(0x80 | (code_point >> 12 & 0x3F));
    }
    byte(0x80 | (code_point >> 6 & 0x3F));
  }
  byte(0x80 | (code_point & 0x3F));
}

void Utf8Text::decode_1252(std::string_view piece) {
  for (const char c : piece) {
    const auto byte = static_cast<unsigned char>(c);
    append_code_point(
        byte >= 0x80 && byte < 0xA0 ? cp1252_code_points[byte - 0x80] != 0 ? cp1252_code_points[byte - 0x80] : U'\uFFFD' : byte);
  }
}

void Utf8Text::decode_utf16(std::string_view piece) {
  for (const char c : piece) {
    partial_unit_ += c;
    if (partial_unit_.size() < 2) continue;
    const bool little = encoding_ == Encoding::utf16_little;
    const auto low = static_cast<unsigned char>(partial_unit_[little ? 0 : 1]),
               high = static_cast<unsigned char>(partial_unit_[little ? 1 : 0]);
    partial_unit_.clear();
    const char32_t unit = static_cast<char32_t>(high) << 8 | low;
    if (unit >= 0xDC00 && unit < 0xE000 && first_surrogate_ != 0)
      append_code_point(0x10000 + ((first_surrogate_ - 0xD800) << 10) + (unit - 0xDC00));
    else if (unit < 0xD800 || unit >= 0xE000)
      append_code_point(unit);
    first_surrogate_ = unit >= 0xD800 && unit < 0xDC00 ? unit : 0;
  }
}

}  // namespace tally
