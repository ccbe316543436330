#include "messages/utf8.hpp"

#include <unicode/utf8.h>

namespace tally {

// U8_NEXT is a macro, so a program that uses only the messages does not load ICU.
std::string as_utf8(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t begin = at;
    UChar32 code_point = 0;
    U8_NEXT(text, at, text.size(), code_point);
    if (code_point >= 0) {
      out += text.substr(begin, at - begin);
    } else {
      out += "\xEF\xBF\xBD";
      at = begin + 1;  // ICU skips a whole truncated sequence, but each of its bytes is replaced
    }
  }
  return out;
}

}  // namespace tally
