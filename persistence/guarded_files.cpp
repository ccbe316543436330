// A RocksDB file system that works around two of its defects: an abort after a failed write to the info log, and an endless loop
// on a damaged MANIFEST or WAL record that looks like one from a recycled log.
#include "persistence/guarded_files.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdio>
#include <ctime>
#include <filesystem>
#include <span>

#include "persistence/wal_end.hpp"

namespace tally {
namespace {

class BestEffortInfoLog final : public rocksdb::Logger {
 public:
  explicit BestEffortInfoLog(const std::string& name)
      : file_(::open(name.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_APPEND | O_CLOEXEC, 0644)) {}
  ~BestEffortInfoLog() override {
    if (file_ >= 0) ::close(file_);
  }

  using Logger::Logv;
  void Logv(const char* format, va_list arguments) override {
    std::array<char, 4'096> line{};
    const std::time_t now = std::time(nullptr);
    std::tm utc{};
    std::size_t size = std::strftime(line.data(), line.size(), "%FT%TZ ", ::gmtime_r(&now, &utc));
    const int full_length = std::vsnprintf(line.data() + size, line.size() - size, format, arguments);
    size = std::min(size + static_cast<std::size_t>(std::max(full_length, 0)), line.size() - 1);
    if (line[size - 1] != '\n') line[size++] = '\n';
    if (const ssize_t written = ::write(file_, line.data(), size); written > 0) bytes_ += static_cast<std::size_t>(written);
  }
  std::size_t GetLogFileSize() const override { return bytes_; }

 private:
  const int file_;
  std::atomic<std::size_t> bytes_{0};
};

// A MANIFEST or WAL. RocksDB reads these files in whole blocks.
class RecordLogReader final : public rocksdb::FSSequentialFileOwnerWrapper {
 public:
  using FSSequentialFileOwnerWrapper::FSSequentialFileOwnerWrapper;

  rocksdb::IOStatus Read(std::size_t count, const rocksdb::IOOptions& options, rocksdb::Slice* result, char* scratch,
                         rocksdb::IODebugContext* debug) override {
    rocksdb::IOStatus status = FSSequentialFileOwnerWrapper::Read(count, options, result, scratch, debug);
    if (status.ok() && result->data() == scratch) invalidate_recycled_records({scratch, result->size()}, position_);
    position_ += result->size();
    return status;
  }
  rocksdb::IOStatus Skip(std::uint64_t count) override {
    position_ += count;
    return FSSequentialFileOwnerWrapper::Skip(count);
  }

 private:
  std::uint64_t position_ = 0;
};

class GuardedFiles final : public rocksdb::FileSystemWrapper {
 public:
  GuardedFiles() : FileSystemWrapper(rocksdb::FileSystem::Default()) {}
  const char* Name() const override { return "GuardedFiles"; }

  rocksdb::IOStatus NewLogger(const std::string& name, const rocksdb::IOOptions&, std::shared_ptr<rocksdb::Logger>* log,
                              rocksdb::IODebugContext*) override {
    *log = std::make_shared<BestEffortInfoLog>(name);
    return rocksdb::IOStatus::OK();
  }

  rocksdb::IOStatus NewSequentialFile(const std::string& name, const rocksdb::FileOptions& options,
                                      std::unique_ptr<rocksdb::FSSequentialFile>* file, rocksdb::IODebugContext* debug) override {
    rocksdb::IOStatus status = FileSystemWrapper::NewSequentialFile(name, options, file, debug);
    const bool has_records = name.ends_with(".log") || std::filesystem::path(name).filename().string().starts_with("MANIFEST-");
    if (status.ok() && has_records) *file = std::make_unique<RecordLogReader>(std::move(*file));
    return status;
  }
};

}  // namespace

std::shared_ptr<rocksdb::FileSystem> guarded_files() { return std::make_shared<GuardedFiles>(); }

rocksdb::Env* guarded_environment() {
  static rocksdb::Env* const environment = rocksdb::NewCompositeEnv(guarded_files()).release();
  return environment;
}

}  // namespace tally
