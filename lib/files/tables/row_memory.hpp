// A ring buffer of the times and hashes of recent rows. It detects duplicates, as in a file made of two overlapping downloads.
#pragma once

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <string_view>
#include <vector>

#include "messages/ids.hpp"

namespace tally {

class RowMemory {
 public:
  static constexpr std::size_t rows_max = std::size_t{1} << 17;  // about three months of one-minute bars

  // Rows must be added in time order. If the buffer is full, the oldest row is dropped.
  void remember(Time at, std::string_view row) {
    if (rows_.size() < rows_max)
      rows_.push_back({at, hash(row)});
    else
      rows_[next_] = {at, hash(row)};
    next_ = (next_ + 1) % rows_max;
  }

  void clear() {
    rows_.clear();
    next_ = 0;
  }

  // True if a remembered row has the same time and text.
  bool knows(Time at, std::string_view row) const {
    const std::size_t begin = rows_.size() < rows_max ? 0 : next_;
    const auto nth = [&](std::size_t i) -> const Row& { return rows_[(begin + i) % rows_.size()]; };
    std::size_t first = 0;
    for (std::size_t count = rows_.size(); count > 0;) {
      const std::size_t half = count / 2;
      if (nth(first + half).at < at) {
        first += half + 1;
        count -= half + 1;
      } else {
        count = half;
      }
    }
    const std::uint64_t text = hash(row);
    for (; first < rows_.size() && nth(first).at == at; ++first)
      if (nth(first).text == text) return true;
    return false;
  }

 private:
  struct Row {
    Time at;
    std::uint64_t text;
  };

  static std::uint64_t hash(std::string_view text) {
    constexpr std::uint64_t multiplier = 0x9E3779B97F4A7C15;
    std::uint64_t state = text.size() * multiplier, word = 0;
    for (; text.size() >= sizeof word; text.remove_prefix(sizeof word)) {
      std::memcpy(&word, text.data(), sizeof word);
      state = (state ^ word) * multiplier;
      state ^= state >> 32;
    }
    word = 0;
    std::memcpy(&word, text.data(), text.size());
    state = (state ^ word) * multiplier;
    return state ^ state >> 32;
  }

  std::vector<Row> rows_;
  std::size_t next_ = 0;
};

}  // namespace tally
