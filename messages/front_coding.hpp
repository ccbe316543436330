// Front coding (prefix compression) of a name against the previous name of the same type. One byte holds how many trailing
// characters to cut (high nibble) and to add (low nibble), followed by the added characters. Larger counts use 0xFF and one byte
// each. See "Names" in docs/internals/formats/stored-bytes.md.
#pragma once

#include <algorithm>

#include "messages/stored_writer.hpp"

namespace tally {

// Encodes `name` relative to `previous` and returns the end of the output. `to` must have room for name_size_max bytes, even for
// a short name.
inline std::uint8_t* front_code(std::uint8_t* to, Symbol previous, Symbol name) {
  if (name == previous) {
    *to = 0;
    return to + 1;
  }
  const std::string_view text = name.text();
  if (previous.empty() && text.size() <= 15) {  // fast path: most names are the first of their type in a payload
    *to = static_cast<std::uint8_t>(text.size());
    std::memcpy(to + 1, text.data(), Symbol::length_max);  // a fixed-size copy compiles to one or two moves
    return to + 1 + text.size();
  }
  const std::string_view previous_text = previous.text();
  const auto split = std::mismatch(previous_text.begin(), previous_text.end(), text.begin(), text.end());
  const auto shared = static_cast<std::size_t>(split.first - previous_text.begin());
  const std::size_t cut = previous_text.size() - shared;
  const std::size_t added = text.size() - shared;
  if (cut <= 15 && added <= 15 && cut + added < 30) {
    *to++ = static_cast<std::uint8_t>(cut << 4 | added);
  } else {
    *to++ = 0xFF;
    *to++ = static_cast<std::uint8_t>(cut);
    *to++ = static_cast<std::uint8_t>(added);
  }
  if (added != 0) std::memcpy(to, text.data() + shared, added);
  return to + added;
}

}  // namespace tally
