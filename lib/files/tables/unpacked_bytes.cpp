// Reads a file chunk by chunk, and decompresses it if it is gzip, zstd or zip.
#include "files/tables/unpacked_bytes.hpp"

#include <zlib.h>
#include <zstd.h>

#include <algorithm>
#include <array>
#include <new>
#include <optional>
#include <string>
#include <utility>

#include "files/tables/file_bytes.hpp"
#include "files/text_lines.hpp"

namespace tally {

// Base class of the decompressors. Used directly, it returns an uncompressed file chunk by chunk.
class UnpackedBytes::Unpacker {
 public:
  explicit Unpacker(std::shared_ptr<FileBytes> file) : file_(std::move(file)), raw_(std::size_t{1} << 16, '\0') { read(); }
  Unpacker(Unpacker&&) = default;  // the buffer keeps its address, so unread_ stays valid
  virtual ~Unpacker() = default;

  virtual std::string_view more() {
    if (unread_.empty()) read();
    return std::exchange(unread_, {});
  }
  bool begins_with(std::string_view magic) const { return unread_.starts_with(magic); }
  [[noreturn]] void throw_file_error(const std::string& why) const {
    throw TextFileError(file_->path().filename().string() + " " + why);
  }

 protected:
  void read() {
    unread_ = {raw_.data(), at_end_ ? 0 : file_->read(offset_, raw_)};
    offset_ += unread_.size();
    at_end_ = unread_.size() < raw_.size();
  }
  [[noreturn]] void throw_corrupt(const std::string& why) const { throw_file_error("is corrupt: " + why); }

  // Reads `size` bytes at offset `at`, or fewer if the file ends.
  std::string bytes_at(std::uint64_t at, std::size_t size) {
    std::string bytes(size, '\0');
    bytes.resize(file_->read(at, bytes));
    return bytes;
  }
  std::uint64_t file_size() const {
    if (!file_->size()) throw_file_error("is a zip archive and cannot be read from a pipe. Extract it first");
    return *file_->size();
  }
  void seek(std::uint64_t at) {
    offset_ = at;
    at_end_ = false;
    unread_ = {};
  }

  std::shared_ptr<FileBytes> file_;
  std::uint64_t offset_ = 0;
  bool at_end_ = false;
  std::string raw_;
  std::string_view unread_;  // the unconsumed part of raw_
};

namespace {

using Unpacker = UnpackedBytes::Unpacker;

constexpr std::size_t inflate_chunk_bytes = std::size_t{1} << 17;

// Wrapper around a zlib inflate stream, for gzip members and zip entries.
class Inflater {
 public:
  explicit Inflater(int window_bits) : unpacked_(inflate_chunk_bytes, '\0') {
    if (inflateInit2(&stream_, window_bits) != Z_OK) throw std::bad_alloc();
  }
  ~Inflater() { inflateEnd(&stream_); }
  Inflater(const Inflater&) = delete;

  void begin() { inflateReset(&stream_); }
  // Consumes input from `packed` and returns the decompressed bytes, or nullopt if the data is corrupt. Sets `ended` at the end
  // of the stream.
  std::optional<std::string_view> unpack(std::string_view& packed, bool& ended) {
    stream_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(packed.data()));
    stream_.avail_in = static_cast<uInt>(packed.size());
    stream_.next_out = reinterpret_cast<Bytef*>(unpacked_.data());
    stream_.avail_out = static_cast<uInt>(unpacked_.size());
    const int code = inflate(&stream_, Z_NO_FLUSH);
    if (code != Z_OK && code != Z_STREAM_END && code != Z_BUF_ERROR) return std::nullopt;
    packed.remove_prefix(packed.size() - stream_.avail_in);
    ended = code == Z_STREAM_END;
    return std::string_view(unpacked_).substr(0, unpacked_.size() - stream_.avail_out);
  }
  std::string why() const { return stream_.msg ? stream_.msg : "invalid compressed data"; }

 private:
  z_stream stream_{};
  std::string unpacked_;
};

// zlib's gzread is not used, because it silently treats a member with a corrupt header as the end of the file.
class Gzip final : public Unpacker {
 public:
  explicit Gzip(Unpacker&& opened) : Unpacker(std::move(opened)) {}

  std::string_view more() override {
    std::string_view chunk;
    while (chunk.empty()) {
      if (unread_.empty()) read();
      if (unread_.empty()) {
        if (inside_stream_) throw_corrupt("the file is truncated");
        return {};
      }
      if (!inside_stream_ && !begin_member()) return {};
      bool ended = false;
      const auto unpacked = inflater_.unpack(unread_, ended);
      if (!unpacked) throw_corrupt(inflater_.why());
      if (ended) inside_stream_ = false;
      chunk = *unpacked;
    }
    return chunk;
  }

 private:
  // Returns false at the end of the file. Zero padding after the last member is allowed, as in files from tape.
  bool begin_member() {
    if (unread_.front() != '\0') {
      inflater_.begin();
      return inside_stream_ = true;
    }
    for (; !unread_.empty(); read())
      if (unread_.find_first_not_of('\0') != std::string_view::npos)
        throw_corrupt("unexpected data follows the compressed stream");
    return false;
  }

  Inflater inflater_{16 + MAX_WBITS};
  bool inside_stream_ = false;  // inside a gzip member
};

class Zstd final : public Unpacker {
 public:
  explicit Zstd(Unpacker&& opened)
      : Unpacker(std::move(opened)), stream_(ZSTD_createDStream(), &ZSTD_freeDStream), unpacked_(ZSTD_DStreamOutSize(), '\0') {
    if (!stream_) throw std::bad_alloc();
  }

  std::string_view more() override {
    std::size_t written = 0;
    while (written == 0) {
      if (unread_.empty()) read();
      if (unread_.empty()) {
        if (inside_stream_) throw_corrupt("the file is truncated");
        return {};
      }
      ZSTD_inBuffer in{unread_.data(), unread_.size(), 0};
      ZSTD_outBuffer out{unpacked_.data(), unpacked_.size(), 0};
      const std::size_t code = ZSTD_decompressStream(stream_.get(), &out, &in);
      if (ZSTD_isError(code) != 0) throw_corrupt(ZSTD_getErrorName(code));
      unread_.remove_prefix(in.pos);
      inside_stream_ = code != 0;
      written = out.pos;
    }
    return std::string_view(unpacked_).substr(0, written);
  }

 private:
  std::unique_ptr<ZSTD_DStream, std::size_t (*)(ZSTD_DStream*)> stream_;
  std::string unpacked_;
  bool inside_stream_ = false;  // inside a zstd frame
};

// Reads a little-endian integer from a zip structure. Bytes past the end read as zero, and a later check then fails.
std::uint32_t zip_integer_at(std::string_view bytes, std::size_t at, std::size_t size) {
  std::uint32_t value = 0;
  for (std::size_t i = 0; i < size && at + i < bytes.size(); ++i)
    value |= static_cast<std::uint32_t>(static_cast<unsigned char>(bytes[at + i])) << (8 * i);
  return value;
}

// Reads the only file in a zip archive, which it locates through the central directory.
class Zip final : public Unpacker {
 public:
  explicit Zip(Unpacker&& opened) : Unpacker(std::move(opened)) {
    find_entry();
    const std::string head = bytes_at(entry_.at, 30);
    if (!head.starts_with("PK\x03\x04")) throw_corrupt("the zip directory points to an invalid entry");
    seek(entry_.at + 30 + zip_integer_at(head, 26, 2) + zip_integer_at(head, 28, 2));
  }

  std::string_view more() override {
    std::string_view chunk;
    while (chunk.empty() && !ended_) {
      if (unread_.empty()) read();
      if (unread_.empty()) throw_corrupt("the file is truncated");
      chunk = entry_.stored ? stored() : inflated();
      checksum_ = crc32(checksum_, reinterpret_cast<const Bytef*>(chunk.data()), static_cast<uInt>(chunk.size()));
      if (ended_ && checksum_ != entry_.checksum) throw_corrupt("checksum mismatch");
    }
    return chunk;
  }

 private:
  struct Entry {
    std::uint64_t at = 0;
    std::uint32_t size = 0, checksum = 0;
    bool stored = false;
  };

  std::string_view stored() {
    const std::string_view chunk = unread_.substr(0, entry_.size - stored_bytes_read_);
    unread_ = {};
    stored_bytes_read_ += static_cast<std::uint32_t>(chunk.size());
    ended_ = stored_bytes_read_ == entry_.size;
    return chunk;
  }
  std::string_view inflated() {
    const auto unpacked = inflater_.unpack(unread_, ended_);
    if (!unpacked) throw_corrupt(inflater_.why());
    return *unpacked;
  }

  void find_entry() {
    const std::uint64_t size = file_size();
    const std::size_t tail_size = std::min<std::uint64_t>(size, 65'557);  // a comment may follow the directory
    const std::string tail = bytes_at(size - tail_size, tail_size);
    const std::size_t end = tail.rfind("PK\x05\x06");
    if (end == std::string::npos) throw_corrupt("the zip directory is missing, so the file is probably truncated");
    const std::string directory =
        bytes_at(zip_integer_at(tail, end + 16, 4), std::min<std::uint32_t>(zip_integer_at(tail, end + 12, 4), 1 << 20));
    std::size_t files = 0;
    for (std::size_t at = 0; directory.compare(at, 4, "PK\x01\x02") == 0;) {
      const std::uint32_t name_size = zip_integer_at(directory, at + 28, 2);
      const std::string_view name = std::string_view(directory).substr(std::min(at + 46, directory.size()), name_size);
      if (name == "[Content_Types].xml" || name == "content.xml" || name == "Index/Document.iwa")
        throw_file_error("is a spreadsheet workbook. Export the sheet as CSV");
      if (!name.ends_with('/') && !name.starts_with("__MACOSX/") && ++files == 1) select_entry(directory, at);
      at += 46 + name_size + zip_integer_at(directory, at + 30, 2) + zip_integer_at(directory, at + 32, 2);
      if (at >= directory.size()) break;
    }
    if (files != 1)
      throw_file_error("is a zip archive with " + std::to_string(files) + " files. Extract it and specify one file");
  }
  void select_entry(std::string_view directory, std::size_t at) {
    const std::uint32_t method = zip_integer_at(directory, at + 10, 2);
    if ((zip_integer_at(directory, at + 8, 2) & 1) != 0)
      throw_file_error("is a password-protected zip archive. Extract it first");
    if (method != 0 && method != 8) throw_file_error("is a zip archive with an unsupported compression method. Extract it first");
    entry_ = {zip_integer_at(directory, at + 42, 4), zip_integer_at(directory, at + 20, 4), zip_integer_at(directory, at + 16, 4),
              method == 0};
    ended_ = entry_.size == 0;
  }

  Inflater inflater_{-MAX_WBITS};
  Entry entry_;
  std::uint32_t stored_bytes_read_ = 0;
  uLong checksum_ = crc32(0, nullptr, 0);
  bool ended_ = false;
};

}  // namespace

UnpackedBytes::UnpackedBytes(const std::filesystem::path& file) : UnpackedBytes(std::make_shared<FileBytes>(file)) {}

UnpackedBytes::UnpackedBytes(const std::shared_ptr<FileBytes>& file) : unpacker_(std::make_unique<Unpacker>(file)) {
  if (unpacker_->begins_with("\x1F\x8B"))
    unpacker_ = std::make_unique<Gzip>(std::move(*unpacker_));
  else if (unpacker_->begins_with("\x28\xB5\x2F\xFD"))
    unpacker_ = std::make_unique<Zstd>(std::move(*unpacker_));
  else if (unpacker_->begins_with("PK\x03\x04"))
    unpacker_ = std::make_unique<Zip>(std::move(*unpacker_));
}
UnpackedBytes::~UnpackedBytes() = default;
UnpackedBytes::UnpackedBytes(UnpackedBytes&&) noexcept = default;

std::string_view UnpackedBytes::more() { return unpacker_->more(); }

}  // namespace tally
