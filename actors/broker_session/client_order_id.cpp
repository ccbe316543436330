#include "actors/broker_session/client_order_id.hpp"

#define XXH_INLINE_ALL
#include <xxhash.h>

#include <algorithm>
#include <charconv>

namespace tally {

ClientOrderId client_order_id(Symbol account, const BatchId& batch, std::uint32_t attempt, std::uint64_t generation) {
  std::array<char, 2 * Symbol::length_max + 64> named;  // two names, three numbers and their separators
  char* end = std::ranges::copy(account.text(), named.data()).out;
  *end++ = '\n';
  end = std::ranges::copy(text_of(batch), end).out;
  *end++ = '\n';
  end = std::to_chars(end, named.end(), attempt).ptr;
  if (generation != 0) {
    *end++ = '\n';
    end = std::to_chars(end, named.end(), generation).ptr;
  }
  const XXH128_hash_t hash = XXH3_128bits(named.data(), static_cast<std::size_t>(end - named.data()));

  // The highest 120 bits in base 32.
  constexpr char alphabet[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
  std::array<char, 25> text{'T'};
  std::uint64_t first = hash.high64, second = hash.high64 << 60 | hash.low64 >> 4;
  for (std::size_t i = 1; i <= 12; ++i, first <<= 5, second <<= 5) {
    text[i] = alphabet[first >> 59];
    text[i + 12] = alphabet[second >> 59];
  }
  return ClientOrderId({text.data(), text.size()});
}

}  // namespace tally
