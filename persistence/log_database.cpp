#include "persistence/log_database.hpp"

#include <rocksdb/cache.h>
#include <rocksdb/listener.h>
#include <rocksdb/options.h>
#include <rocksdb/slice_transform.h>
#include <rocksdb/table.h>
#include <spdlog/spdlog.h>

#include "persistence/disk_space.hpp"
#include "persistence/fatal.hpp"
#include "persistence/journal_opening.hpp"
#include "persistence/wal_files.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;

rocksdb::Slice slice(std::string_view text) { return {text.data(), text.size()}; }

// A flush or compaction that fails is as final as a failed write. But one that only finds that an old file has rotted lost nothing:
// whoever reads what was in it is refused, and the account goes on.
class FailureListener : public rocksdb::EventListener {
 public:
  explicit FailureListener(std::shared_ptr<std::atomic<bool>> rotten) : rotten_(std::move(rotten)) {}

  void OnBackgroundError(rocksdb::BackgroundErrorReason reason, rocksdb::Status* status) override {
    if (status->IsShutdownInProgress()) return;  // closing interrupts a flush; the WAL has its rows
    if (reason != rocksdb::BackgroundErrorReason::kCompaction || !status->IsCorruption()) storage_failed(status->ToString());
    if (!rotten_->exchange(true))
      spdlog::error("journal: an older data file is corrupt ({}). Run `tally journal verify`", status->ToString());
    *status = rocksdb::Status::OK();
  }

 private:
  std::shared_ptr<std::atomic<bool>> rotten_;
};

rocksdb::DBOptions database_options(const fs::path& directory, LogDatabase::Mode mode, std::size_t write_buffer_bytes,
                                    const std::shared_ptr<std::atomic<bool>>& rotten) {
  rocksdb::DBOptions options;
  options.create_if_missing = mode == LogDatabase::Mode::create;
  options.create_missing_column_families = mode == LogDatabase::Mode::create || mode == LogDatabase::Mode::write;
  options.paranoid_checks = true;
  // The default mode drops synced writes behind a flipped bit in silence; this one refuses to open.
  options.wal_recovery_mode = mode == LogDatabase::Mode::salvage ? rocksdb::WALRecoveryMode::kSkipAnyCorruptedRecords
                                                                 : rocksdb::WALRecoveryMode::kTolerateCorruptedTailRecords;
  options.track_and_verify_wals_in_manifest = true;   // without it RocksDB 7.8 aborts where it opens a tracked log for reading
  options.verify_sst_unique_id_in_manifest = true;
  options.flush_verify_memtable_count = true;
  options.atomic_flush = true;                     // both families together, so that no WAL is kept for the small one
  options.allow_concurrent_memtable_write = false;  // one thread writes
  options.max_background_jobs = 2;
  options.max_open_files = 512;
  options.max_total_wal_size = 4 * write_buffer_bytes;
  options.bytes_per_sync = std::uint64_t{1} << 20;
  options.db_log_dir = (directory / "log").string();
  options.info_log_level = rocksdb::InfoLogLevel::WARN_LEVEL;
  options.max_log_file_size = std::size_t{4} << 20;
  options.keep_log_file_num = 4;
  options.stats_dump_period_sec = 0;
  options.stats_persist_period_sec = 0;
  if (mode == LogDatabase::Mode::create || mode == LogDatabase::Mode::write)
    options.listeners.push_back(std::make_shared<FailureListener>(rotten));
  return options;
}

rocksdb::ColumnFamilyOptions family_options(std::size_t write_buffer_bytes, const std::shared_ptr<rocksdb::Cache>& blocks) {
  rocksdb::ColumnFamilyOptions options;
  options.write_buffer_size = write_buffer_bytes;
  options.max_write_buffer_number = 3;
  // Every table file is cold: new entries are in the WAL and in memory until a write buffer is full. Compressing all levels alike
  // lets a compaction move files instead of rewriting them, and a small account never reaches the last level. Zstandard would
  // save another third of the space, but it halves the speed of a replay.
  options.compression = rocksdb::kLZ4Compression;
  options.level_compaction_dynamic_level_bytes = true;
  options.paranoid_file_checks = true;
  options.memtable_insert_with_hint_prefix_extractor.reset(rocksdb::NewFixedPrefixTransform(5));  // rows ascend within a shard
  rocksdb::BlockBasedTableOptions table;
  table.block_size = 64 << 10;  // read by ranges; a row is often several KiB
  table.block_cache = blocks;
  table.format_version = 5;
  table.verify_compression = true;
  options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  return options;
}

}  // namespace

LogDatabase::LogDatabase(const fs::path& directory, Mode mode, std::size_t write_buffer_bytes)
    : files_(std::make_shared<WalFiles>()), environment_(rocksdb::NewCompositeEnv(files_)) {
  // Under a relative name RocksDB does not find its own old messages, and keeps them all.
  const std::string data = fs::absolute(directory / "data").string();
  const auto blocks = rocksdb::NewLRUCache(std::size_t{32} << 20);
  rocksdb::DBOptions options = database_options(fs::absolute(directory), mode, write_buffer_bytes, rotten_);
  options.env = environment_.get();
  const std::vector<rocksdb::ColumnFamilyDescriptor> families = {
      {rocksdb::kDefaultColumnFamilyName, family_options(write_buffer_bytes, blocks)},
      {"side", family_options(write_buffer_bytes / 8, blocks)},
  };
  rocksdb::DB* opened = nullptr;
  const bool reading = mode == Mode::read || mode == Mode::salvage;
  if (!reading && !has_room_to_open(directory)) throw DiskFull(directory);
  const rocksdb::Status status = reading ? rocksdb::DB::OpenForReadOnly(options, data, families, &families_, &opened)
                                         : rocksdb::DB::Open(options, data, families, &families_, &opened);
  const std::string why = "cannot open the journal in " + directory.string() + ": " + status.ToString();
  if (status.IsNoSpace()) throw DiskFull(directory);
  if (status.IsCorruption() || status.IsPathNotFound()) throw JournalCorrupt(why);
  if (!status.ok()) throw JournalError(why);
  db_.reset(opened);
  files_->opened();
}

LogDatabase::~LogDatabase() {
  if (!db_) return;
  for (rocksdb::ColumnFamilyHandle* family : families_) db_->DestroyColumnFamilyHandle(family);
}

void LogDatabase::write_ahead() { files_->write_ahead(); }

// The rows go into memory while the disk is at work, and when it has done there is next to nothing left to do.
void LogDatabase::write(rocksdb::WriteBatch& batch) {
  if (!compacts_no_more_ && *rotten_) stop_compactions();
  rocksdb::Status status = db_->Write({}, &batch);
  if (status.ok()) status = db_->SyncWAL();
  if (!status.ok()) storage_failed(status.ToString());
}

// Else RocksDB would read the damaged file again every second.
void LogDatabase::stop_compactions() {
  compacts_no_more_ = true;
  for (rocksdb::ColumnFamilyHandle* family : families_)
    if (const rocksdb::Status status = db_->SetOptions(family, {{"disable_auto_compactions", "true"}}); !status.ok())
      spdlog::warn("journal: {}", status.ToString());
}

std::optional<std::string> LogDatabase::get(Family family, std::string_view key) const {
  rocksdb::ReadOptions options;
  options.verify_checksums = true;
  std::string value;
  const rocksdb::Status status = db_->Get(options, handle(family), {key.data(), key.size()}, &value);
  if (status.IsNotFound()) return std::nullopt;
  if (!status.ok()) throw RowsUnreadable(status.ToString());
  return value;
}

// One iterator, gone when this returns.
void LogDatabase::scan(Family family, std::string_view begin, std::string_view end, std::size_t readahead_bytes,
                       const Visit& visit) const {
  rocksdb::ReadOptions options;
  const rocksdb::Slice upper(end.data(), end.size());
  options.iterate_upper_bound = &upper;
  options.total_order_seek = true;
  options.verify_checksums = true;
  options.readahead_size = readahead_bytes;
  options.fill_cache = readahead_bytes == 0;
  const std::unique_ptr<rocksdb::Iterator> rows(db_->NewIterator(options, handle(family)));
  for (rows->Seek({begin.data(), begin.size()}); rows->Valid(); rows->Next())
    if (!visit(rows->key().ToStringView(), rows->value().ToStringView())) break;
  if (!rows->status().ok()) throw RowsUnreadable(rows->status().ToString());
}

std::optional<LogRows::Row> LogDatabase::last(Family family, std::string_view begin, std::string_view end) const {
  rocksdb::ReadOptions options;
  const rocksdb::Slice lower(begin.data(), begin.size());
  const rocksdb::Slice upper(end.data(), end.size());
  options.iterate_lower_bound = &lower;
  options.iterate_upper_bound = &upper;
  options.total_order_seek = true;
  options.verify_checksums = true;
  const std::unique_ptr<rocksdb::Iterator> rows(db_->NewIterator(options, handle(family)));
  rows->SeekToLast();
  if (!rows->status().ok()) throw RowsUnreadable(rows->status().ToString());
  if (!rows->Valid()) return std::nullopt;
  return Row{rows->key().ToString(), rows->value().ToString()};
}

void LogBatch::put(Family family, std::string_view key, std::string_view value) {
  batch_.Put(log_.handle(family), slice(key), slice(value));
}
void LogBatch::put_pieces(Family family, std::string_view key, std::span<const std::string_view> pieces) {
  const rocksdb::Slice whole_key = slice(key);
  std::vector<rocksdb::Slice> slices;
  for (const std::string_view piece : pieces) slices.push_back(slice(piece));
  batch_.Put(log_.handle(family), {&whole_key, 1}, {slices.data(), static_cast<int>(slices.size())});
}
void LogBatch::erase(Family family, std::string_view key) { batch_.Delete(log_.handle(family), slice(key)); }

}  // namespace tally
