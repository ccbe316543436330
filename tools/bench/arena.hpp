// An append-only buffer for a benchmark's encoded output. Its memory is reused across rounds.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

namespace tally::bench {

class Arena {
 public:
  std::vector<std::byte>& bytes() { return bytes_; }

  // Prefetches as many bytes as it appends, 4 KiB ahead. Otherwise cache misses in this copy would stall later stores.
  void append(std::span<const std::byte> more) {
    constexpr std::size_t ahead = 4'096, line = 64;
    if (bytes_.size() + ahead + more.size() <= bytes_.capacity())
      for (std::size_t i = 0; i < more.size(); i += line) __builtin_prefetch(bytes_.data() + bytes_.size() + ahead + i, 1);
    bytes_.insert(bytes_.end(), more.begin(), more.end());
  }

 private:
  std::vector<std::byte> bytes_;
};

}  // namespace tally::bench
