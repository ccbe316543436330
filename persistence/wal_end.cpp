// Finds the end of the valid records in a preallocated RocksDB write-ahead log (WAL), and distinguishes a torn final write from
// corruption.
#include "persistence/wal_end.hpp"

#include <fcntl.h>

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "persistence/crc32c.hpp"
#include "persistence/open_file.hpp"
#include "persistence/wire.hpp"

namespace tally {
namespace {

// A RocksDB WAL consists of blocks of record fragments. Each fragment has a little-endian header: checksum (4 bytes), length (2)
// and type (1). If no header fits at the end of a block, the rest is padded with zeros.
constexpr std::size_t wal_block_size = std::size_t{32} << 10;
constexpr std::size_t wal_head_size = 7;
constexpr std::size_t sector_size = 512;  // the unit that a disk writes atomically
enum WalKind : std::uint8_t { wal_zero_type, wal_full, wal_first, wal_middle, wal_last };

struct Fragment {
  std::string_view text;  // header and payload, possibly truncated
  std::uint8_t kind = wal_zero_type;
  bool is_valid = false;

  bool is_padding() const { return kind == wal_zero_type && !is_valid && text.size() == wal_head_size; }
  bool begins_record() const { return kind == wal_full || kind == wal_first; }
};

std::uint32_t little_endian(std::string_view bytes) {
  std::uint32_t number = 0;
  for (std::size_t i = bytes.size(); i-- > 0;) number = number << 8 | static_cast<std::uint8_t>(bytes[i]);
  return number;
}

Fragment fragment_at(std::string_view block) {
  const std::size_t size = wal_head_size + little_endian(block.substr(4, 2));
  Fragment fragment{block.substr(0, size), static_cast<std::uint8_t>(block[6])};
  const std::uint32_t sum = crc32c(wire::bytes_of(fragment.text.substr(6)));
  const std::uint32_t masked_crc = (sum >> 15 | sum << 17) + 0xa282ead8u;
  fragment.is_valid =
      fragment.text.size() == size && fragment.kind != wal_zero_type && masked_crc == little_endian(block.substr(0, 4));
  return fragment;
}

bool is_zero(std::string_view bytes) { return bytes.find_first_not_of('\0') == std::string_view::npos; }

// Whether the fragment's part of any sector is all zeros, which indicates a torn write. `at` is the fragment's offset in its
// block.
bool has_zeroed_sector(std::string_view text, std::size_t at) {
  while (!text.empty()) {
    const std::size_t bytes_in_sector = std::min(text.size(), sector_size - at % sector_size);
    if (is_zero(text.substr(0, bytes_in_sector))) return true;
    text.remove_prefix(bytes_in_sector);
    at += bytes_in_sector;
  }
  return false;
}

}  // namespace

std::uint64_t end_of_wal(const std::filesystem::path& file) {
  const std::uint64_t size = std::filesystem::file_size(file);
  const OpenFile wal(file, O_RDONLY | O_CLOEXEC);
  std::string buffer(wal_block_size, '\0');
  std::optional<std::uint64_t> valid_end;
  std::uint64_t record_start = 0;  // file offset of the current, still incomplete record
  bool inside_record = false;
  for (std::uint64_t block_start = 0; block_start < size; block_start += wal_block_size) {
    std::string_view block(buffer.data(), wal.read(buffer));
    for (std::size_t offset_in_block = 0; block.size() - offset_in_block >= wal_head_size;) {
      const Fragment fragment = fragment_at(block.substr(offset_in_block));
      if (!inside_record) record_start = block_start + offset_in_block;
      if (!fragment.is_valid) {
        if (!valid_end && !fragment.is_padding() && !has_zeroed_sector(fragment.text, offset_in_block)) return size;
        if (!valid_end) valid_end = record_start;
        break;
      }
      if (valid_end && fragment.begins_record()) return size;
      inside_record = fragment.kind == wal_first || fragment.kind == wal_middle;
      offset_in_block += fragment.text.size();
    }
  }
  return valid_end.value_or(size);
}

// Gives recycled-log record types an unknown type. Only damage produces them here, and RocksDB would loop forever on them.
void invalidate_recycled_records(std::span<char> bytes, std::uint64_t position) {
  constexpr std::array<std::uint8_t, 6> recycled_kinds{5, 6, 7, 8, 11, 131};
  constexpr char unknown_kind = 0x40;
  const std::size_t first_block = (wal_block_size - position % wal_block_size) % wal_block_size;
  for (std::size_t block = first_block; block < bytes.size(); block += wal_block_size) {
    const std::size_t end = std::min(bytes.size(), block + wal_block_size);
    for (std::size_t at = block; at + wal_head_size <= end; at += wal_head_size + little_endian({&bytes[at + 4], 2}))
      if (std::ranges::count(recycled_kinds, static_cast<std::uint8_t>(bytes[at + 6])) > 0) bytes[at + 6] = unknown_kind;
  }
}

}  // namespace tally
