// One connection to the SQLite file of a history index. One thread at a time.
//
// Every page carries a CRC-32C, so a flipped bit is reported as corruption and never changes a result.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "node/core/failure.hpp"

struct sqlite3;
struct sqlite3_stmt;

namespace tally {

struct IndexError : Failure {
  enum class Cause : std::uint8_t { corrupt, busy, unwritable };
  IndexError(Cause its_cause, const std::string& text) : Failure(text), cause(its_cause) {}
  Cause cause;
};

// One execution of a prepared statement. Bound texts must outlive it.
class SqlStatement {
 public:
  explicit SqlStatement(sqlite3_stmt* prepared) : statement_(prepared) {}

  SqlStatement& bind(std::int64_t number);
  SqlStatement& bind(std::uint64_t number) { return bind(static_cast<std::int64_t>(number)); }
  SqlStatement& bind(std::string_view bytes);

  bool next_row();
  std::int64_t integer(int column) const;
  std::string_view bytes(int column) const;  // valid until the next row

 private:
  struct Reset {
    void operator()(sqlite3_stmt* statement) const;
  };
  std::unique_ptr<sqlite3_stmt, Reset> statement_;
  int bound_ = 0;
};

// Everything throws IndexError.
class IndexDatabase {
 public:
  IndexDatabase(const std::filesystem::path& file, int cache_mib);
  ~IndexDatabase();
  IndexDatabase(const IndexDatabase&) = delete;
  IndexDatabase& operator=(const IndexDatabase&) = delete;

  void script(const std::string& sql);

  // Statements are prepared once per text, so `sql` must never contain a value.
  template <class... Values>
  SqlStatement query(std::string_view sql, const Values&... values) {
    SqlStatement statement(prepared(sql));
    (statement.bind(values), ...);
    return statement;
  }
  template <class... Values>
  void execute(std::string_view sql, const Values&... values) {
    query(sql, values...).next_row();
  }

  // Runs `write` as the only writer of all processes, and rolls back if it throws.
  template <class Write>
  void transaction(Write write) {
    execute("BEGIN IMMEDIATE");
    try {
      write();
      execute("COMMIT");
    } catch (...) {
      roll_back();
      throw;
    }
  }

 private:
  sqlite3_stmt* prepared(std::string_view sql);
  void roll_back();

  struct Close {
    void operator()(sqlite3* connection) const;
  };
  std::unique_ptr<sqlite3, Close> connection_;
  std::map<std::string, sqlite3_stmt*, std::less<>> statements_;
};

}  // namespace tally
