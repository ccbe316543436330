// Rows of 64-bit integers in little memory, with random access.
//
// Within a block of rows, each value is stored as the number of steps above the lowest value of its column. The step is the
// greatest common divisor, such as the tick or the bar length. So a price usually takes two bytes, and a constant column takes
// none.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>
#include <span>
#include <vector>

namespace tally::backtest {

struct PackedColumn {
  std::uint64_t lowest = 0, step = 0;
  std::uint16_t offset = 0;                 // in the block's bytes
  std::uint8_t width = 0, unused_bits = 0;  // bytes per value, and 64 - 8 * width

  [[gnu::always_inline]] std::int64_t value_at(const char* bytes) const {
    std::uint64_t steps = 0;
    std::memcpy(&steps, bytes, sizeof steps);
    return static_cast<std::int64_t>(lowest + (steps & UINT64_MAX >> unused_bits) * step);
  }
};

// Writes `values` at `offset`. There must be room for eight bytes per value.
PackedColumn pack_column(std::span<const std::int64_t> values, char* bytes, std::size_t offset);

template <std::size_t Columns>
class PackedRows {
 public:
  static constexpr std::size_t block_rows = 256;

  [[gnu::always_inline]] void add(const std::array<std::int64_t, Columns>& row) {
    if (size_ == 0) pending_.resize(Columns * pending_stride);
    std::int64_t* const first = &pending_[size_++ % block_rows];
#pragma GCC unroll 16
    for (std::size_t column = 0; column < Columns; ++column) first[column * pending_stride] = row[column];
    if (size_ % block_rows == 0) pack(block_rows);
  }
  // Call it once, after the last add() and before the first at().
  void finish() {
    if (size_ % block_rows != 0) pack(size_ % block_rows);
    pending_ = std::vector<std::int64_t>();
  }

  [[gnu::always_inline]] std::int64_t at(std::size_t row, std::size_t column) const {
    const Block& block = blocks_[row / block_rows];
    const PackedColumn& packed = block.columns[column];
    if (packed.width == 0) return static_cast<std::int64_t>(packed.lowest);
    return packed.value_at(&block.bytes[packed.offset + row % block_rows * packed.width]);
  }
  // Calls visit(i, at(first + i, column)) for each i below `count`.
  template <class Visit>
  [[gnu::always_inline]] void for_each(std::size_t first, std::size_t count, std::size_t column, Visit visit) const {
    for (std::size_t i = 0; i < count;) {
      const Block& block = blocks_[(first + i) / block_rows];
      const PackedColumn packed = block.columns[column];
      const std::size_t row = (first + i) % block_rows, end = std::min(count, i + block_rows - row);
      for (const char* next = &block.bytes[packed.offset + row * packed.width]; i < end; ++i, next += packed.width)
        visit(i, packed.value_at(next));
    }
  }
  std::size_t size() const { return size_; }
  std::size_t bytes() const { return bytes_; }

 private:
  static constexpr std::size_t word_bytes = 8;
  static constexpr std::size_t pending_stride = block_rows + 8;  // with a power of two, the columns would share cache sets
  static_assert(Columns * block_rows * word_bytes <= UINT16_MAX);

  struct Block {
    std::vector<char> bytes{};  // padded, so that a whole word can be loaded at each value
    std::array<PackedColumn, Columns> columns{};
  };

  void pack(std::size_t rows) {
    std::array<char, Columns * block_rows * word_bytes + word_bytes> bytes;
    Block& block = blocks_.emplace_back();
    std::size_t used = 0;
    for (std::size_t column = 0; column < Columns; ++column) {
      block.columns[column] = pack_column({&pending_[column * pending_stride], rows}, bytes.data(), used);
      used += rows * block.columns[column].width;
    }
    std::memset(&bytes[used], 0, word_bytes);
    block.bytes.assign(bytes.data(), bytes.data() + used + word_bytes);
    bytes_ += sizeof(Block) + block.bytes.size();
  }

  std::vector<Block> blocks_;
  std::size_t size_ = 0, bytes_ = 0;
  std::vector<std::int64_t> pending_;  // the next block, column by column
};

}  // namespace tally::backtest
