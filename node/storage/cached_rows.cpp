#include "node/storage/cached_rows.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

#include "persistence/crc32c.hpp"
#include "persistence/entry_mark.hpp"
#include "persistence/private_directory.hpp"
#include "persistence/sha256.hpp"
#include "persistence/wire.hpp"

// A file that caches the rows produced by a fold (a pass over the journal), so that the next reader processes only newer entries.
//
// The file is a sequence of chunks, each stored as size, CRC-32C and payload. The last chunk identifies the fold and holds its
// journal position and state. The file ends with the offset of that last chunk and a checksum of the offset.
namespace tally {
namespace fs = std::filesystem;
namespace {

constexpr std::size_t head_bytes = 8, tail_bytes = 12;

std::uint32_t row_chunk_checksum(std::string_view bytes) { return crc32c(wire::bytes_of(bytes)); }

std::uint64_t size_of(const OpenFile& file) {
  struct stat status {};
  return ::fstat(file.number(), &status) == 0 ? static_cast<std::uint64_t>(status.st_size) : 0;
}

bool is_same_file_as(const OpenFile& file, const fs::path& path) {
  struct stat opened {
  }, at_path{};
  return ::fstat(file.number(), &opened) == 0 && ::stat(path.c_str(), &at_path) == 0 && opened.st_ino == at_path.st_ino &&
         opened.st_dev == at_path.st_dev;
}

// Returns nullopt if fewer than `count` bytes can be read.
std::optional<std::string> bytes_at(const OpenFile& file, std::uint64_t from, std::size_t count) {
  std::string bytes(count, '\0');
  for (std::size_t bytes_read = 0; bytes_read < count;) {
    const ssize_t more =
        ::pread(file.number(), bytes.data() + bytes_read, count - bytes_read, static_cast<off_t>(from + bytes_read));
    if (more <= 0) return std::nullopt;
    bytes_read += static_cast<std::size_t>(more);
  }
  return bytes;
}

std::string encode_rows_trailer(std::uint64_t last_chunk_offset) {
  std::string tail;
  wire::append_be(tail, last_chunk_offset);
  wire::append_be(tail, row_chunk_checksum(tail));
  return tail;
}

// The file name, such as "orders-acct-1" for fold "orders/1/..." of shard acct-1. Slashes are replaced to keep the file in the
// directory. A name collision is harmless, because the hash in the file covers the shard.
std::string name_of(Symbol shard, const std::string& fold_id) {
  std::string name = fold_id.substr(0, fold_id.find('/')) + '-';
  name += shard.text();
  std::ranges::replace(name, '/', '_');
  return name;
}

}  // namespace

CachedRows::CachedRows(const fs::path& journal_directory, Symbol shard, const std::string& fold_id)
    : journal_(journal_directory),
      file_(journal_directory / "cache" / "rows" / name_of(shard, fold_id)),
      shard_(shard),
      schema_hash_(state_hash(wire::bytes_of(fold_id + '/' + std::string(shard.text())))) {
  std::error_code none;
  if (fs::exists(file_, none)) try {
      in_ = OpenFile(file_, O_RDONLY);
    } catch (const std::system_error&) {  // for example, another user owns the file
    }
}

CachedRows::~CachedRows() { discard_write(); }

std::optional<std::string> CachedRows::chunk_at(FileOffset from, FileOffset to) const {
  const auto head = to - from < head_bytes ? std::nullopt : bytes_at(in_, from, head_bytes);
  if (!head) return std::nullopt;
  wire::Reader fields(*head);
  const auto size = fields.be<std::uint32_t>();
  const auto sum = fields.be<std::uint32_t>();
  if (size > to - from - head_bytes) return std::nullopt;
  auto bytes = bytes_at(in_, from + head_bytes, size);
  return bytes && row_chunk_checksum(*bytes) == sum ? std::move(bytes) : std::nullopt;
}

// Returns the fold's position and state at the end of the cached rows, or nullopt if the file is missing or invalid.
std::optional<kept_fold::Row> CachedRows::end(const Journal& journal) {
  const std::uint64_t size = in_.number() < 0 ? 0 : size_of(in_);
  const auto tail = size < tail_bytes ? std::nullopt : bytes_at(in_, size - tail_bytes, tail_bytes);
  if (!tail) return std::nullopt;
  const auto last_chunk_offset = wire::read_be<std::uint64_t>(tail->data());
  if (*tail != encode_rows_trailer(last_chunk_offset) || last_chunk_offset > size - tail_bytes) return std::nullopt;
  const auto body = chunk_at(last_chunk_offset, size - tail_bytes);
  if (!body) return std::nullopt;
  wire::Reader fields(*body);
  const auto schema_hash = fields.be<std::uint64_t>();
  const auto entry_fingerprint = fields.be<std::uint64_t>();
  kept_fold::Row found;
  found.offset = fields.be<std::uint64_t>();
  const auto state = wire::bytes_of(fields.rest());
  if (!fields.ok() || schema_hash != schema_hash_ || found.offset == 0 || found.offset > journal.committed(shard_))
    return std::nullopt;
  const auto last = journal.read(shard_, found.offset, 1);
  if (last.empty() || place_mark(*last.front()) != entry_fingerprint) return std::nullopt;
  found.state.assign(state.begin(), state.end());
  rows_end_ = last_chunk_offset;
  return found;
}

bool CachedRows::read(const std::function<void(std::span<const std::byte>)>& visit) const {
  for (FileOffset at = 0; at < rows_end_;) {
    const auto chunk = chunk_at(at, rows_end_);
    if (!chunk) return false;
    visit(wire::bytes_of(*chunk));
    at += head_bytes + chunk->size();
  }
  return true;
}

bool CachedRows::read_backwards(const std::function<bool(std::span<const std::byte>)>& visit) const {
  std::vector<FileOffset> starts{0};
  while (starts.back() < rows_end_) {
    const auto size = bytes_at(in_, starts.back(), sizeof(std::uint32_t));
    if (!size) return false;
    starts.push_back(starts.back() + head_bytes + wire::read_be<std::uint32_t>(size->data()));
  }
  if (starts.back() != rows_end_) return false;
  for (std::size_t next = starts.size() - 1; next > 0; --next) {
    const auto chunk = chunk_at(starts[next - 1], starts[next]);
    if (!chunk) return false;
    if (!visit(wire::bytes_of(*chunk))) break;
  }
  return true;
}

bool CachedRows::begin_append() { return begin(file_, true); }
bool CachedRows::begin_replace() { return begin(file_.string() + ".new", false); }

bool CachedRows::begin(const fs::path& file, bool appends) {
  const AsOwnerOf owner(journal_);
  try {
    fs::create_directories(file.parent_path());
    OpenFile out(file, O_RDWR | O_CREAT);
    if (!out.try_lock() || !is_same_file_as(out, file)) return false;
    // If two readers loaded the same rows, only the first appends. The second finds that the file's tail has changed.
    const std::uint64_t size = size_of(out);
    if (appends && (!is_same_file_as(in_, file) || size < tail_bytes ||
                    bytes_at(out, size - tail_bytes, tail_bytes) != encode_rows_trailer(rows_end_)))
      return false;
    if (::ftruncate(out.number(), static_cast<off_t>(appends ? rows_end_ : 0)) != 0) return false;
    ::lseek(out.number(), 0, SEEK_END);
    out_ = std::move(out);
    output_path_ = file;
    return true;
  } catch (const std::system_error&) {  // includes filesystem_error
    return false;
  }
}

void CachedRows::add(std::span<const std::byte> chunk) {
  if (out_.number() < 0) return;
  const std::string_view bytes = wire::text_of(chunk);
  std::string head;
  wire::append_be(head, static_cast<std::uint32_t>(bytes.size()));
  wire::append_be(head, row_chunk_checksum(bytes));
  try {
    out_.write(head);
    out_.write(bytes);
  } catch (const std::system_error&) {
    discard_write();
  }
}

void CachedRows::finish(const Journal& journal, const kept_fold::Row& end) {
  const auto last = journal.read(shard_, end.offset, 1);
  if (last.empty() || out_.number() < 0) return;
  const FileOffset last_chunk_offset = size_of(out_);
  std::string body;
  wire::append_be(body, schema_hash_);
  wire::append_be(body, place_mark(*last.front()));
  wire::append_be(body, std::uint64_t{end.offset});
  body += wire::text_of(end.state);
  add(wire::bytes_of(body));
  if (out_.number() < 0) return;
  try {
    out_.write(encode_rows_trailer(last_chunk_offset));
    if (output_path_ != file_) fs::rename(output_path_, file_);
    out_ = OpenFile();
  } catch (const std::system_error&) {
    discard_write();
  }
}

void CachedRows::discard_write() {
  if (out_.number() < 0) return;
  std::error_code ignored;
  fs::remove(output_path_, ignored);
  out_ = OpenFile();
}

}  // namespace tally
