// A file reader that converts text to UTF-8. The input may be UTF-8, UTF-16 or UTF-32. Any other text is read as Windows-1252. A
// byte order mark is dropped.
//
// Names and references in a bank's export become idempotency keys. A file must therefore decode to the same text in every
// release, or its payments would be booked again.
#pragma once

#include <optional>
#include <string>

#include "files/tables/unpacked_bytes.hpp"

struct UConverter;

namespace tally {

inline constexpr std::string_view default_code_page = "windows-1252";

// Returns ICU's name for the encoding of a text. `beginning` may end in the middle of a character.
std::string_view encoding_of(std::string_view beginning);

// A conversion to UTF-8 in chunks, which may split characters. Invalid sequences are dropped.
class TextDecoder {
 public:
  explicit TextDecoder(std::string_view encoding);  // throws TextFileError if ICU lacks the encoding

  std::string_view decode(std::string_view bytes);  // the result is valid until the next call

 private:
  std::unique_ptr<UConverter, void (*)(UConverter*)> converter_;
  bool is_default_code_page_;
  std::u16string units_;
  std::string text_;
};

class Utf8Text {
 public:
  explicit Utf8Text(const std::filesystem::path& file);
  explicit Utf8Text(const std::shared_ptr<FileBytes>& file);

  std::string_view more();  // the next chunk, with the same contract as UnpackedBytes::more()

 private:
  UnpackedBytes bytes_;
  std::string_view first_;              // the chunk read to detect the encoding, until more() returns it
  std::optional<TextDecoder> decoder_;  // none for UTF-8, which is neither copied nor validated
};

}  // namespace tally
