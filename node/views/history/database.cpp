// A thin wrapper around SQLite for the history index, with a checksum on every page.
#include "node/views/history/database.hpp"

#include <sqlite3.h>

#include <array>
#include <cstring>

#include "persistence/crc32c.hpp"
#include "persistence/wire.hpp"

namespace tally {
namespace {

constexpr int index_page_bytes = 4'096;
constexpr int page_checksum_bytes = 8;  // at the end of each page, where SQLite reserves them
constexpr int page_content_bytes = index_page_bytes - page_checksum_bytes;
constexpr int lock_wait_ms = 100;

// The checksum includes the page's position, so it also detects a page that was written to the wrong place.
std::uint64_t page_checksum(const char* page, sqlite3_int64 position) {
  return static_cast<std::uint64_t>(position) << 20 ^ crc32c(wire::bytes_of({page, page_content_bytes}));
}

// A SQLite VFS that wraps the default one and checksums the pages of the main file. The write-ahead log has its own checksums.
class ChecksummedFiles {
 public:
  static const char* name() {
    static sqlite3_vfs files = [] {
      sqlite3_vfs copy = *plain_files();
      copy.zName = "tallystick-checksums";
      copy.xOpen = open;
      return copy;
    }();
    [[maybe_unused]] static const int registered = sqlite3_vfs_register(&files, 0);
    return files.zName;
  }

 private:
  struct Methods {
    sqlite3_io_methods checked;  // must be first, so that a file's pMethods can be cast to Methods
    const sqlite3_io_methods* plain;
  };

  static sqlite3_vfs* plain_files() {
    static sqlite3_vfs* const plain = sqlite3_vfs_find(nullptr);
    return plain;
  }
  static const sqlite3_io_methods& plain(const sqlite3_file* file) {
    return *reinterpret_cast<const Methods*>(file->pMethods)->plain;
  }

  static int open(sqlite3_vfs*, const char* path, sqlite3_file* file, int flags, int* granted) {
    const int code = plain_files()->xOpen(plain_files(), path, file, flags, granted);
    if (code != SQLITE_OK || (flags & SQLITE_OPEN_MAIN_DB) == 0) return code;
    static const Methods methods = [file] {
      Methods both{*file->pMethods, file->pMethods};
      both.checked.xRead = read;
      both.checked.xWrite = write;
      return both;
    }();
    file->pMethods = &methods.checked;
    return code;
  }

  static int read(sqlite3_file* file, void* to, int size, sqlite3_int64 position) {
    const int code = plain(file).xRead(file, to, size, position);
    if (code != SQLITE_OK || size != index_page_bytes) return code;
    const char* const page = static_cast<const char*>(to);
    return wire::read_be<std::uint64_t>(page + page_content_bytes) == page_checksum(page, position) ? code : SQLITE_IOERR_DATA;
  }

  static int write(sqlite3_file* file, const void* from, int size, sqlite3_int64 position) {
    if (size != index_page_bytes) return SQLITE_IOERR_DATA;
    std::array<char, index_page_bytes> page;
    std::memcpy(page.data(), from, page_content_bytes);
    wire::put_be(page.data() + page_content_bytes, page_checksum(page.data(), position));
    return plain(file).xWrite(file, page.data(), size, position);
  }
};

IndexError::Cause cause_of_sqlite_code(int code) {
  const int primary = code & 0xFF;
  if (primary == SQLITE_BUSY || primary == SQLITE_PROTOCOL) return IndexError::Cause::busy;
  // The statements are fixed, so a generic error means that the schema is not ours.
  const bool corrupt = code == SQLITE_IOERR_DATA || primary == SQLITE_CORRUPT || primary == SQLITE_NOTADB ||
                       primary == SQLITE_ERROR || primary == SQLITE_CONSTRAINT;
  return corrupt ? IndexError::Cause::corrupt : IndexError::Cause::unwritable;
}

void require_sqlite_ok(sqlite3* connection, int code) {
  if (code == SQLITE_OK) return;
  throw IndexError(cause_of_sqlite_code(code),
                   code == SQLITE_IOERR_DATA ? "a page fails its checksum" : sqlite3_errmsg(connection));
}

}  // namespace

void SqlStatement::Reset::operator()(sqlite3_stmt* statement) const { sqlite3_reset(statement); }

SqlStatement& SqlStatement::bind(std::int64_t number) {
  require_sqlite_ok(sqlite3_db_handle(statement_.get()), sqlite3_bind_int64(statement_.get(), ++bound_, number));
  return *this;
}

SqlStatement& SqlStatement::bind(std::string_view bytes) {
  const char* const data = bytes.empty() ? "" : bytes.data();  // a null pointer would bind NULL
  require_sqlite_ok(sqlite3_db_handle(statement_.get()),
                    sqlite3_bind_blob64(statement_.get(), ++bound_, data, bytes.size(), nullptr));
  return *this;
}

bool SqlStatement::next_row() {
  const int code = sqlite3_step(statement_.get());
  if (code != SQLITE_ROW && code != SQLITE_DONE) require_sqlite_ok(sqlite3_db_handle(statement_.get()), code);
  return code == SQLITE_ROW;
}

std::int64_t SqlStatement::integer(int column) const { return sqlite3_column_int64(statement_.get(), column); }

std::string_view SqlStatement::bytes(int column) const {
  const auto* const data = static_cast<const char*>(sqlite3_column_blob(statement_.get(), column));
  return {data, static_cast<std::size_t>(sqlite3_column_bytes(statement_.get(), column))};
}

void IndexDatabase::Close::operator()(sqlite3* connection) const { sqlite3_close_v2(connection); }

IndexDatabase::IndexDatabase(const std::filesystem::path& file, int cache_mib) {
  sqlite3* opened = nullptr;
  const int flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_NOMUTEX;
  const int code = sqlite3_open_v2(std::filesystem::absolute(file).c_str(), &opened, flags, ChecksummedFiles::name());
  connection_.reset(opened);
  require_sqlite_ok(opened, code);
  sqlite3_extended_result_codes(opened, 1);
  sqlite3_busy_timeout(opened, lock_wait_ms);
  int reserved = page_checksum_bytes;
  require_sqlite_ok(opened, sqlite3_file_control(opened, "main", SQLITE_FCNTL_RESERVE_BYTES, &reserved));
  script("PRAGMA page_size = " + std::to_string(index_page_bytes) + "; PRAGMA cache_size = -" +
         std::to_string(cache_mib * 1'024) +
         "; PRAGMA mmap_size = 0; PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA wal_autocheckpoint = 16000;"
         " PRAGMA journal_size_limit = 100000000");
}

IndexDatabase::~IndexDatabase() {
  for (const auto& [sql, statement] : statements_) sqlite3_finalize(statement);
}

void IndexDatabase::script(const std::string& sql) {
  require_sqlite_ok(connection_.get(), sqlite3_exec(connection_.get(), sql.c_str(), nullptr, nullptr, nullptr));
}

sqlite3_stmt* IndexDatabase::prepared(std::string_view sql) {
  if (const auto known = statements_.find(sql); known != statements_.end()) return known->second;
  sqlite3_stmt* statement = nullptr;
  require_sqlite_ok(connection_.get(),
                    sqlite3_prepare_v2(connection_.get(), sql.data(), static_cast<int>(sql.size()), &statement, nullptr));
  return statements_.emplace(sql, statement).first->second;
}

void IndexDatabase::roll_back() { sqlite3_exec(connection_.get(), "ROLLBACK", nullptr, nullptr, nullptr); }

}  // namespace tally
