// A hash that identifies the order book behind a mid price, if only the best bid and ask are known.
#pragma once

#include "messages/decimal.hpp"

namespace tally {

// FNV-1a over the two prices.
inline std::uint64_t book_hash_of(Price bid, Price ask) {
  std::uint64_t hash = 0xCBF29CE484222325ull;
  for (const std::int64_t units : {bid.units(), ask.units()})
    for (int shift = 0; shift < 64; shift += 8) {
      hash ^= static_cast<std::uint64_t>(units >> shift) & 0xFF;
      hash *= 0x100000001B3ull;
    }
  return hash;
}

}  // namespace tally
