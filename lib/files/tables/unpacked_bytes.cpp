// Reads a file chunk by chunk, and decompresses it if it is gzip, zstd or zip. A workbook, which is a zip archive too,
// is converted to CSV.
//
// libarchive does not suit: it ignores gzip's checksum, so a damaged file yields wrong prices. It also reads a zip archive only
// in order, so a workbook's reading time grows with the square of its parts.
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
#include "files/tables/workbook.hpp"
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

 protected:
  void read() {
    unread_ = {raw_.data(), at_end_ ? 0 : file_->read(offset_, raw_)};
    offset_ += unread_.size();
    at_end_ = unread_.size() < raw_.size();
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

struct ZipEntry {
  std::string name;
  std::uint32_t at = 0, size = 0, unpacked_size = 0, checksum = 0, method = 0;
  bool encrypted = false;
};

// The files in the central directory.
std::vector<ZipEntry> zip_entries(Unpacker& archive) {
  const std::uint64_t size = archive.file_size();
  const std::size_t tail_size = std::min<std::uint64_t>(size, 65'557);  // a comment may follow the directory
  const std::string tail = archive.bytes_at(size - tail_size, tail_size);
  const std::size_t end = tail.rfind("PK\x05\x06");
  if (end == std::string::npos) archive.throw_corrupt("the zip directory is missing, so the file is probably truncated");
  const std::string directory =
      archive.bytes_at(zip_integer_at(tail, end + 16, 4), std::min<std::uint32_t>(zip_integer_at(tail, end + 12, 4), 1 << 20));
  std::vector<ZipEntry> entries;
  for (std::size_t at = 0; at < directory.size() && directory.compare(at, 4, "PK\x01\x02") == 0;) {
    const auto field = [&](std::size_t offset, std::size_t bytes) { return zip_integer_at(directory, at + offset, bytes); };
    std::string name = directory.substr(std::min(at + 46, directory.size()), field(28, 2));
    if (!name.ends_with('/') && !name.starts_with("__MACOSX/"))
      entries.push_back(
          {std::move(name), field(42, 4), field(20, 4), field(24, 4), field(16, 4), field(10, 2), (field(8, 2) & 1) != 0});
    at += 46 + field(28, 2) + field(30, 2) + field(32, 2);
  }
  return entries;
}

// Reads one file of a zip archive.
class Zip final : public Unpacker {
 public:
  Zip(Unpacker&& opened, ZipEntry entry) : Unpacker(std::move(opened)), entry_(std::move(entry)), ended_(entry_.size == 0) {
    if (entry_.encrypted) throw_file_error("is a password-protected zip archive. Extract it first");
    if (entry_.method != 0 && entry_.method != Z_DEFLATED)
      throw_file_error("is a zip archive with an unsupported compression method. Extract it first");
    const std::string head = bytes_at(entry_.at, 30);
    if (!head.starts_with("PK\x03\x04")) throw_corrupt("the zip directory points to an invalid entry");
    seek(std::uint64_t{entry_.at} + 30 + zip_integer_at(head, 26, 2) + zip_integer_at(head, 28, 2));
  }

  std::string_view more() override {
    std::string_view chunk;
    while (chunk.empty() && !ended_) {
      if (unread_.empty()) read();
      if (unread_.empty()) throw_corrupt("the file is truncated");
      chunk = entry_.method == 0 ? stored() : inflated();
      checksum_ = crc32(checksum_, reinterpret_cast<const Bytef*>(chunk.data()), static_cast<uInt>(chunk.size()));
      if (ended_ && checksum_ != entry_.checksum) throw_corrupt("checksum mismatch");
    }
    return chunk;
  }

 private:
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

  Inflater inflater_{-MAX_WBITS};
  ZipEntry entry_;
  std::uint32_t stored_bytes_read_ = 0;
  uLong checksum_ = crc32(0, nullptr, 0);
  bool ended_ = false;
};

class Workbook final : public Unpacker {
 public:
  Workbook(Unpacker&& opened, const std::vector<ZipEntry>& entries) : Unpacker(std::move(opened)) {
    const WorkbookParts part = [&](const std::string& name) {
      const auto entry = std::ranges::find(entries, name, &ZipEntry::name);
      return entry == entries.end() ? std::string() : unpack(*entry);
    };
    csv_ = sheet_as_csv(file_->path(), file_->sheets, part, file_->product);
    unread_ = csv_;
  }

  std::string_view more() override {
    const std::string_view chunk = unread_.substr(0, inflate_chunk_bytes);
    unread_.remove_prefix(chunk.size());
    return chunk;
  }

 private:
  std::string unpack(const ZipEntry& entry) {
    if (entry.unpacked_size > bytes_left_) throw_file_error(workbook_too_large_text());
    bytes_left_ -= entry.unpacked_size;
    std::string part;
    part.reserve(entry.unpacked_size);
    Zip zip(Unpacker(file_), entry);
    for (std::string_view chunk = zip.more(); !chunk.empty(); chunk = zip.more()) {
      if (part.size() + chunk.size() > entry.unpacked_size) throw_corrupt("a part is larger than the zip directory states");
      part += chunk;
    }
    return part;
  }

  std::size_t bytes_left_ = workbook_bytes_max;
  std::string csv_;
};

std::unique_ptr<Unpacker> open_zip(Unpacker&& archive) {
  const std::vector<ZipEntry> entries = zip_entries(archive);
  const auto has = [&](std::string_view name) { return std::ranges::count(entries, name, &ZipEntry::name) > 0; };
  if (has(workbook_part)) return std::make_unique<Workbook>(std::move(archive), entries);
  if (has("[Content_Types].xml") || has("content.xml") || has("Index/Document.iwa"))
    archive.throw_file_error("is a document or workbook, but not an .xlsx file. Export the sheet as CSV, or save it as .xlsx");
  if (entries.size() != 1)
    archive.throw_file_error("is a zip archive with " + std::to_string(entries.size()) +
                             " files. Extract it and specify one file");
  return std::make_unique<Zip>(std::move(archive), entries.front());
}

}  // namespace

UnpackedBytes::UnpackedBytes(const std::filesystem::path& file) : UnpackedBytes(std::make_shared<FileBytes>(file)) {}

UnpackedBytes::UnpackedBytes(const std::shared_ptr<FileBytes>& file) : unpacker_(std::make_unique<Unpacker>(file)) {
  if (unpacker_->begins_with("\x1F\x8B"))
    unpacker_ = std::make_unique<Gzip>(std::move(*unpacker_));
  else if (unpacker_->begins_with("\x28\xB5\x2F\xFD"))
    unpacker_ = std::make_unique<Zstd>(std::move(*unpacker_));
  else if (unpacker_->begins_with("PK\x03\x04"))
    unpacker_ = open_zip(std::move(*unpacker_));
}
UnpackedBytes::~UnpackedBytes() = default;
UnpackedBytes::UnpackedBytes(UnpackedBytes&&) noexcept = default;

std::string_view UnpackedBytes::more() { return unpacker_->more(); }

}  // namespace tally
