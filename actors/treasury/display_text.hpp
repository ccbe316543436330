// Validation of the names and notes that are printed on statements.
#pragma once

#include <string>

#include "messages/utf8.hpp"

namespace tally {

// Valid UTF-8 without control characters, line separators, or bidirectional overrides that would reorder the text around it.
inline bool is_display_text(std::string_view text, std::size_t bytes_max) {
  if (text.size() > bytes_max || as_utf8(text) != text) return false;
  const auto byte = [text](std::size_t at) { return static_cast<unsigned char>(text[at]); };
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (byte(at) < 0x20 || byte(at) == 0x7F) return false;
    if (byte(at) == 0xC2 && byte(at + 1) < 0xA0) return false;
    if (byte(at) != 0xE2) continue;
    if (byte(at + 1) == 0x80 && byte(at + 2) >= 0xA8 && byte(at + 2) <= 0xAE) return false;  // U+2028 to U+202E
    if (byte(at + 1) == 0x81 && byte(at + 2) >= 0xA6 && byte(at + 2) <= 0xA9) return false;  // U+2066 to U+2069
  }
  return true;
}

inline std::string display_text_rule(const std::string& what, std::size_t bytes_max) {
  return what + " must be one line of at most " + std::to_string(bytes_max) + " bytes of UTF-8, without control characters";
}

}  // namespace tally
