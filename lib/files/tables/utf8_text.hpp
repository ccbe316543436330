// A file's text as UTF-8, whatever it is written in: UTF-8, UTF-16 of either order, or a code page of one byte a letter, which is
// taken to be Windows-1252. A byte order mark is dropped.
#pragma once

#include <string>

#include "files/tables/unpacked_bytes.hpp"

namespace tally {

class Utf8Text {
 public:
  enum class Encoding { utf8, utf16_little, utf16_big, windows_1252 };

  explicit Utf8Text(const std::filesystem::path& file);
  explicit Utf8Text(const std::shared_ptr<FileBytes>& file);

  std::string_view more();  // as UnpackedBytes gives it
  Encoding encoding() const { return encoding_; }

 private:
  void put(char32_t letter);
  void decode_utf16(std::string_view piece);
  void decode_1252(std::string_view piece);

  UnpackedBytes bytes_;
  Encoding encoding_ = Encoding::utf8;
  std::string_view first_;  // read to find out, not yet given
  std::string text_;        // of a piece that had to be decoded
  std::string half_;        // of a letter that the next piece ends
  char32_t first_surrogate_ = 0;
};

// Of a text's beginning, which may end within a letter.
Utf8Text::Encoding encoding_of(std::string_view beginning);

}  // namespace tally
