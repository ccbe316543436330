// Zstandard compression of the large Raft replication frames that a lagging follower receives while it catches up.
#include "persistence/frame_compression.hpp"

#include <zstd.h>

namespace tally::replication {
namespace {

constexpr std::byte compressed_frame_format{3};
constexpr std::size_t compressed_from_bytes = std::size_t{64} << 10;
constexpr std::size_t decompressed_bytes_max = std::size_t{32} << 20;

}  // namespace

std::optional<Frame> compressed_catch_up(const GroupFrame& frame) {
  const auto* append = std::get_if<consensus::Append>(std::get_if<consensus::Body>(&frame.body));
  if (!append || append->previous + append->entries.size() > append->commit) return std::nullopt;
  std::size_t bytes = 0;
  for (const consensus::LogEntry& entry : append->entries) bytes += consensus::bytes_of(entry);
  if (bytes < compressed_from_bytes) return std::nullopt;
  return compressed(encode_frame(frame));
}

std::optional<Frame> compressed(const Frame& plain) {
  if (plain.empty()) return std::nullopt;
  Frame packed(plain.size(), compressed_frame_format);
  const std::size_t size = ZSTD_compress(packed.data() + 1, packed.size() - 1, plain.data(), plain.size(), 1);
  if (ZSTD_isError(size) != 0) return std::nullopt;
  packed.resize(1 + size);
  return packed;
}

Frame decompressed(Frame frame) {
  if (frame.empty() || frame.front() != compressed_frame_format) return frame;
  const auto size = ZSTD_getFrameContentSize(frame.data() + 1, frame.size() - 1);
  if (size > decompressed_bytes_max) return {};  // also catches zstd's error codes, which are huge values
  Frame plain(size);
  if (ZSTD_decompress(plain.data(), plain.size(), frame.data() + 1, frame.size() - 1) != size) return {};
  return plain;
}

}  // namespace tally::replication
