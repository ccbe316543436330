// A cache prefetch hint. A step that fans out to thousands of actors touches state that is not in the processor's cache, and
// would otherwise wait for each cache line in turn.
#pragma once

#include <cstddef>

namespace tally::live {

// The range need not be valid memory.
[[gnu::always_inline]] inline void prefetch(const void* from, std::size_t bytes) {
  constexpr std::size_t cache_line_bytes = 64;
  if (from == nullptr) return;
  for (std::size_t at = 0; at < bytes; at += cache_line_bytes) __builtin_prefetch(static_cast<const char*>(from) + at, 1);
}

}  // namespace tally::live
