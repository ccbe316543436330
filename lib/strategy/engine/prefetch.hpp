// A hint to load a later element of an array early.
#pragma once

#include <cstddef>
#include <cstdint>

namespace tally::strategy {

// Loads the first and the last byte of from[count]. That element need not exist: the address is computed as an integer, because
// pointer arithmetic beyond an array is undefined.
template <class Element>
[[gnu::always_inline]] inline void prefetch_ahead(const Element* from, std::size_t count) {
  const std::uintptr_t first = reinterpret_cast<std::uintptr_t>(from) + count * sizeof(Element);
  const std::uintptr_t last = first + sizeof(Element) - 1;
  __builtin_prefetch(reinterpret_cast<const void*>(first));  // NOLINT(performance-no-int-to-ptr)
  __builtin_prefetch(reinterpret_cast<const void*>(last));   // NOLINT(performance-no-int-to-ptr)
}

}  // namespace tally::strategy
