#include "persistence/rocksdb_cache.hpp"

#include <rocksdb/cache.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/table.h>
#include <rocksdb/write_batch.h>
#include <spdlog/spdlog.h>

#include "persistence/guarded_files.hpp"

namespace tally {
namespace {

rocksdb::Slice slice_of(std::string_view text) { return {text.data(), text.size()}; }

rocksdb::Options cache_options(const std::filesystem::path& log_directory) {
  rocksdb::Options options;
  options.env = guarded_environment();
  options.create_if_missing = true;
  options.paranoid_checks = true;
  options.wal_recovery_mode = rocksdb::WALRecoveryMode::kPointInTimeRecovery;  // rows may vanish
  options.max_background_jobs = 2;
  options.max_open_files = 128;
  options.write_buffer_size = std::size_t{16} << 20;
  options.max_total_wal_size = std::uint64_t{64} << 20;
  options.compression = rocksdb::kNoCompression;
  options.bottommost_compression = rocksdb::kLZ4Compression;
  options.db_log_dir = log_directory.string();   // empty: beside the tables, where anything is said at all
  options.info_log_level = rocksdb::InfoLogLevel::WARN_LEVEL;
  options.max_log_file_size = std::size_t{1} << 20;
  options.keep_log_file_num = 4;
  options.stats_dump_period_sec = 0;
  options.stats_persist_period_sec = 0;
  rocksdb::BlockBasedTableOptions table;
  table.block_cache = rocksdb::NewLRUCache(std::size_t{8} << 20);
  table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(10));
  table.format_version = 5;
  options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  return options;
}

// The first key that does not begin with `prefix`; empty where there is none.
std::string beyond(std::string_view prefix) {
  std::string key(prefix);
  while (!key.empty() && key.back() == '\xFF') key.pop_back();
  if (!key.empty()) key.back() = static_cast<char>(static_cast<unsigned char>(key.back()) + 1);
  return key;
}

}  // namespace

RocksDbCache::RocksDbCache(const std::filesystem::path& where, const std::filesystem::path& log_directory) {
  const std::filesystem::path directory = std::filesystem::absolute(where);   // as the log's (log_database.cpp)
  const rocksdb::Options options = cache_options(std::filesystem::absolute(log_directory));
  const auto open = [&] {
    rocksdb::DB* opened = nullptr;
    rocksdb::Status status = rocksdb::DB::Open(options, directory.string(), &opened);
    db_.reset(opened);
    return status.ok() ? db_->VerifyChecksum() : status;
  };
  rocksdb::Status status = open();
  if (!status.ok() && !status.IsNoSpace()) {
    spdlog::warn("cannot open the cache in {}, recreating it: {}", directory.string(), status.ToString());
    db_.reset();
    std::error_code ignored;
    std::filesystem::remove_all(directory, ignored);
    status = open();
  }
  if (status.ok()) return;
  spdlog::error("cannot create the cache in {}, continuing without it: {}", directory.string(), status.ToString());
  db_.reset();
}

RocksDbCache::RocksDbCache(const std::filesystem::path& directory) : only_read_(true) {
  rocksdb::Options options = cache_options({});
  options.create_if_missing = false;
  rocksdb::DB* opened = nullptr;
  const rocksdb::Status status = rocksdb::DB::OpenForReadOnly(options, std::filesystem::absolute(directory).string(), &opened);
  db_.reset(opened);
  if (!status.ok() || !db_->VerifyChecksum().ok()) db_.reset();
}

void RocksDbCache::judge(const rocksdb::Status& status) const {
  if (status.ok() || status.IsNotFound() || damaged_.exchange(true) || only_read_) return;  // another reader may be writing it
  spdlog::warn("the cache is disabled until the next restart: {}", status.ToString());
}

void RocksDbCache::write(std::span<const CacheRow> puts, std::span<const std::string> removals) {
  if (!usable()) return;
  rocksdb::WriteBatch batch;
  for (const CacheRow& row : puts) batch.Put(slice_of(row.key), slice_of(row.value));
  for (const std::string& key : removals) batch.Delete(slice_of(key));
  judge(db_->Write(rocksdb::WriteOptions(), &batch));
}

std::optional<std::string> RocksDbCache::read(std::string_view key) const {
  if (!usable()) return std::nullopt;
  std::string value;
  const rocksdb::Status status = db_->Get(rocksdb::ReadOptions(), slice_of(key), &value);
  judge(status);
  return status.ok() ? std::optional(std::move(value)) : std::nullopt;
}

std::vector<CacheRow> RocksDbCache::read_prefix(std::string_view prefix) const {
  std::vector<CacheRow> found;
  if (!usable()) return found;
  const std::string end = beyond(prefix);
  const rocksdb::Slice upper = slice_of(end);
  rocksdb::ReadOptions options;
  if (!end.empty()) options.iterate_upper_bound = &upper;
  options.total_order_seek = true;
  const std::unique_ptr<rocksdb::Iterator> rows(db_->NewIterator(options));
  for (rows->Seek(slice_of(prefix)); rows->Valid(); rows->Next())
    found.push_back({rows->key().ToString(), rows->value().ToString()});
  judge(rows->status());
  if (!rows->status().ok()) found.clear();
  return found;
}

}  // namespace tally
