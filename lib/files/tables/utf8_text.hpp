// A file reader that converts text to UTF-8. The input may be UTF-8, UTF-16 in either byte order, or a single-byte code page,
// which is assumed to be Windows-1252. A byte order mark is dropped.
#pragma once

#include <string>

#include "files/tables/unpacked_bytes.hpp"

namespace tally {

class Utf8Text {
 public:
  enum class Encoding { utf8, utf16_little, utf16_big, windows_1252 };

  explicit Utf8Text(const std::filesystem::path& file);
  explicit Utf8Text(const std::shared_ptr<FileBytes>& file);

  std::string_view more();  // the next chunk, with the same contract as UnpackedBytes::more()
  Encoding encoding() const { return encoding_; }

 private:
  void append_code_point(char32_t code_point);
  void decode_utf16(std::string_view piece);
  void decode_1252(std::string_view piece);

  UnpackedBytes bytes_;
  Encoding encoding_ = Encoding::utf8;
  std::string_view first_;    // the chunk read to detect the encoding, until more() returns it
  std::string text_;          // the current decoded chunk
  std::string partial_unit_;  // a partial UTF-16 code unit that the next chunk completes
  char32_t first_surrogate_ = 0;
};

// Detects the encoding from the start of a text, which may be cut off in the middle of a character.
Utf8Text::Encoding encoding_of(std::string_view beginning);

}  // namespace tally
