#include "actors/broker_session/client_order_id.hpp"

#define XXH_INLINE_ALL
#include <xxhash.h>

#include <algorithm>
#include <charconv>

#include "messages/stop_order_id.hpp"

namespace tally {
namespace {

std::string stop_prefix_of(Symbol account) {
  std::string prefix(stop_id_prefix);
  std::uint64_t hash = XXH3_64bits(account.text().data(), account.text().size());
  for (int i = 0; i < 4; ++i, hash <<= 5) prefix += order_id_alphabet[hash >> 59];
  return prefix;
}

}  // namespace

bool is_stop_of(Symbol account, const ClientOrderId& id) {
  return is_stop_id(id.text()) && id.text().starts_with(stop_prefix_of(account));
}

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
  std::array<char, order_id_length> text{'T'};
  std::uint64_t first = hash.high64, second = hash.high64 << 60 | hash.low64 >> 4;
  for (std::size_t i = 1; i <= 12; ++i, first <<= 5, second <<= 5) {
    text[i] = order_id_alphabet[first >> 59];
    text[i + 12] = order_id_alphabet[second >> 59];
  }
  if (batch.kind == BatchKind::stop) std::ranges::copy(stop_prefix_of(account), text.begin());
  return ClientOrderId({text.data(), text.size()});
}

}  // namespace tally
