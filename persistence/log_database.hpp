// The RocksDB that holds the log: its options, its column families and bounded scans. Internal to persistence.
//
// Two column families under one WAL: entries (rows 'e'), whose ascending keys let compaction move files instead of
// rewriting them, and side (rows 'c' and 'd'), which would otherwise lie across every file.
#pragma once

#include <rocksdb/db.h>
#include <rocksdb/write_batch.h>

#include <atomic>
#include <filesystem>
#include <memory>
#include <string>

#include "persistence/log_format.hpp"
#include "persistence/log_rows.hpp"

namespace tally {

class WalFiles;

class LogDatabase final : public LogRows {
 public:
  // salvage reads what is readable past damaged WAL records; for naming the damage, never for serving.
  enum class Mode { create, write, read, salvage };

  // Throws JournalError with RocksDB's words, JournalCorrupt where it says that of what is stored.
  LogDatabase(const std::filesystem::path& journal_directory, Mode mode, std::size_t write_buffer_bytes);
  ~LogDatabase() override;
  LogDatabase(const LogDatabase&) = delete;
  LogDatabase& operator=(const LogDatabase&) = delete;

  rocksdb::DB& db() const { return *db_; }
  rocksdb::ColumnFamilyHandle* handle(Family family) const { return families_[static_cast<std::size_t>(family)]; }

  // From now on its log is written over zeros (wal_files.hpp).
  void write_ahead();
  // Ends the process where it fails. When it returns the batch is on disk.
  void write(rocksdb::WriteBatch& batch);

  std::optional<std::string> get(Family family, std::string_view key) const override;
  void scan(Family family, std::string_view begin, std::string_view end, std::size_t readahead_bytes,
            const Visit& visit) const override;
  std::optional<Row> last(Family family, std::string_view begin, std::string_view end) const override;

 private:
  void stop_compactions();

  std::shared_ptr<std::atomic<bool>> rotten_ = std::make_shared<std::atomic<bool>>(false);  // an old file is, as a compaction found
  bool compacts_no_more_ = false;
  std::shared_ptr<WalFiles> files_;
  std::unique_ptr<rocksdb::Env> environment_;
  std::unique_ptr<rocksdb::DB> db_;
  std::vector<rocksdb::ColumnFamilyHandle*> families_;
};

// Rows for it, in a batch of RocksDB's.
class LogBatch final : public RowBatch {
 public:
  LogBatch(const LogDatabase& log, rocksdb::WriteBatch& batch) : log_(log), batch_(batch) {}
  void put(Family family, std::string_view key, std::string_view value) override;
  void put_pieces(Family family, std::string_view key, std::span<const std::string_view> pieces) override;
  void erase(Family family, std::string_view key) override;

 private:
  const LogDatabase& log_;
  rocksdb::WriteBatch& batch_;
};

}  // namespace tally
