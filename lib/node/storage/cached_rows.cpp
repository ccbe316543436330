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

// In the file: pieces, each its size, its CRC-32C and its bytes; the last one says what it is all of. Then, as the last bytes,
// where that one begins.
namespace tally {
namespace fs = std::filesystem;
namespace {

constexpr std::size_t head_bytes = 8, tail_bytes = 12;

std::uint32_t piece_checksum(std::string_view bytes) { return crc32c(wire::bytes_of(bytes)); }

std::uint64_t size_of(const OpenFile& file) {
  struct stat facts {};
  return ::fstat(file.number(), &facts) == 0 ? static_cast<std::uint64_t>(facts.st_size) : 0;
}

bool is_at(const OpenFile& file, const fs::path& path) {
  struct stat opened {
  }, there{};
  return ::fstat(file.number(), &opened) == 0 && ::stat(path.c_str(), &there) == 0 && opened.st_ino == there.st_ino &&
         opened.st_dev == there.st_dev;
}

// Nothing where there are fewer.
std::optional<std::string> bytes_at(const OpenFile& file, std::uint64_t from, std::size_t count) {
  std::string bytes(count, '\0');
  for (std::size_t have = 0; have < count;) {
    const ssize_t more = ::pread(file.number(), bytes.data() + have, count - have, static_cast<off_t>(from + have));
    if (more <= 0) return std::nullopt;
    have += static_cast<std::size_t>(more);
  }
  return bytes;
}

std::string tail_at(std::uint64_t place) {
  std::string tail;
  wire::append_be(tail, place);
  wire::append_be(tail, piece_checksum(tail));
  return tail;
}

// "orders/1/..." of acct-1: orders-acct-1; what could leave the folder is replaced, and whose it is stands within.
std::string name_of(Symbol shard, const std::string& what) {
  std::string name = what.substr(0, what.find('/')) + '-';
  name += shard.text();
  std::ranges::replace(name, '/', '_');
  return name;
}

}  // namespace

CachedRows::CachedRows(const fs::path& journal_directory, Symbol shard, const std::string& what)
    : journal_(journal_directory),
      file_(journal_directory / "cache" / "rows" / name_of(shard, what)),
      shard_(shard),
      meaning_(state_hash(wire::bytes_of(what + '/' + std::string(shard.text())))) {
  std::error_code none;
  if (fs::exists(file_, none)) try {
      in_ = OpenFile(file_, O_RDONLY);
    } catch (const std::system_error&) {  // another user's
    }
}

CachedRows::~CachedRows() { give_up(); }

std::optional<std::string> CachedRows::piece_at(Place from, Place to) const {
  const auto head = to - from < head_bytes ? std::nullopt : bytes_at(in_, from, head_bytes);
  if (!head) return std::nullopt;
  wire::Reader fields(*head);
  const auto size = fields.be<std::uint32_t>();
  const auto sum = fields.be<std::uint32_t>();
  if (size > to - from - head_bytes) return std::nullopt;
  auto bytes = bytes_at(in_, from + head_bytes, size);
  return bytes && piece_checksum(*bytes) == sum ? std::move(bytes) : std::nullopt;
}

std::optional<kept_fold::Row> CachedRows::end(const Journal& journal) {
  const std::uint64_t size = in_.number() < 0 ? 0 : size_of(in_);
  const auto tail = size < tail_bytes ? std::nullopt : bytes_at(in_, size - tail_bytes, tail_bytes);
  if (!tail) return std::nullopt;
  const auto place = wire::read_be<std::uint64_t>(tail->data());
  if (*tail != tail_at(place) || place > size - tail_bytes) return std::nullopt;
  const auto body = piece_at(place, size - tail_bytes);
  if (!body) return std::nullopt;
  wire::Reader fields(*body);
  const auto meaning = fields.be<std::uint64_t>();
  const auto mark = fields.be<std::uint64_t>();
  kept_fold::Row found;
  found.offset = fields.be<std::uint64_t>();
  const auto state = wire::bytes_of(fields.rest());
  if (!fields.ok() || meaning != meaning_ || found.offset == 0 || found.offset > journal.committed(shard_)) return std::nullopt;
  const auto last = journal.read(shard_, found.offset, 1);
  if (last.empty() || place_mark(*last.front()) != mark) return std::nullopt;
  found.state.assign(state.begin(), state.end());
  rows_end_ = place;
  return found;
}

bool CachedRows::read(const std::function<void(std::span<const std::byte>)>& visit) const {
  for (Place at = 0; at < rows_end_;) {
    const auto piece = piece_at(at, rows_end_);
    if (!piece) return false;
    visit(wire::bytes_of(*piece));
    at += head_bytes + piece->size();
  }
  return true;
}

bool CachedRows::read_backwards(const std::function<bool(std::span<const std::byte>)>& visit) const {
  std::vector<Place> starts{0};
  while (starts.back() < rows_end_) {
    const auto size = bytes_at(in_, starts.back(), sizeof(std::uint32_t));
    if (!size) return false;
    starts.push_back(starts.back() + head_bytes + wire::read_be<std::uint32_t>(size->data()));
  }
  if (starts.back() != rows_end_) return false;
  for (std::size_t next = starts.size() - 1; next > 0; --next) {
    const auto piece = piece_at(starts[next - 1], starts[next]);
    if (!piece) return false;
    if (!visit(wire::bytes_of(*piece))) break;
  }
  return true;
}

bool CachedRows::begin_behind() { return begin(file_, true); }
bool CachedRows::begin_anew() { return begin(file_.string() + ".new", false); }

bool CachedRows::begin(const fs::path& file, bool behind) {
  const AsOwnerOf owner(journal_);
  try {
    fs::create_directories(file.parent_path());
    OpenFile out(file, O_RDWR | O_CREAT);
    if (!out.try_lock() || !is_at(out, file)) return false;
    // Of two who read the same rows one adds to them: the other finds another end than he knows.
    const std::uint64_t size = size_of(out);
    if (behind && (!is_at(in_, file) || size < tail_bytes || bytes_at(out, size - tail_bytes, tail_bytes) != tail_at(rows_end_)))
      return false;
    if (::ftruncate(out.number(), static_cast<off_t>(behind ? rows_end_ : 0)) != 0) return false;
    ::lseek(out.number(), 0, SEEK_END);
    out_ = std::move(out);
    written_ = file;
    return true;
  } catch (const std::system_error&) {  // of the file system, too
    return false;
  }
}

void CachedRows::add(std::span<const std::byte> piece) {
  if (out_.number() < 0) return;
  const std::string_view bytes = wire::text_of(piece);
  std::string head;
  wire::append_be(head, static_cast<std::uint32_t>(bytes.size()));
  wire::append_be(head, piece_checksum(bytes));
  try {
    out_.write(head);
    out_.write(bytes);
  } catch (const std::system_error&) {
    give_up();
  }
}

void CachedRows::finish(const Journal& journal, const kept_fold::Row& end) {
  const auto last = journal.read(shard_, end.offset, 1);
  if (last.empty() || out_.number() < 0) return;
  const Place place = size_of(out_);
  std::string body;
  wire::append_be(body, meaning_);
  wire::append_be(body, place_mark(*last.front()));
  wire::append_be(body, std::uint64_t{end.offset});
  body += wire::text_of(end.state);
  add(wire::bytes_of(body));
  if (out_.number() < 0) return;
  try {
    out_.write(tail_at(place));
    if (written_ != file_) fs::rename(written_, file_);
    out_ = OpenFile();
  } catch (const std::system_error&) {
    give_up();
  }
}

void CachedRows::give_up() {
  if (out_.number() < 0) return;
  std::error_code ignored;
  fs::remove(written_, ignored);
  out_ = OpenFile();
}

}  // namespace tally
