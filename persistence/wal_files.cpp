// Preallocates RocksDB's write-ahead log (WAL) files with zeros, so that syncing an append needs no file metadata update. The
// zeros are hidden from RocksDB during recovery, and from reported file sizes.
#include "persistence/wal_files.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <system_error>

#include "persistence/open_file.hpp"
#include "persistence/wal_end.hpp"

namespace tally {
namespace {

using rocksdb::IOOptions;
using rocksdb::IOStatus;
using rocksdb::Slice;
using Debug = rocksdb::IODebugContext;

constexpr std::size_t zeros_min = std::size_t{64} << 10;
constexpr std::size_t zeros_max = std::size_t{1} << 20;
constexpr std::size_t appends_ahead = 16;

bool is_wal(const std::string& name) { return name.ends_with(".log"); }

}  // namespace

// A WAL file that is open for writing by a single thread.
class WalFiles::WalWriter : public rocksdb::FSWritableFileOwnerWrapper {
 public:
  WalWriter(WalFiles& files, const std::string& name, std::unique_ptr<rocksdb::FSWritableFile> file)
      : FSWritableFileOwnerWrapper(std::move(file)), files_(files), name_(name), descriptor_(name, O_WRONLY | O_CLOEXEC) {
    const std::lock_guard lock(files_.mutex_);
    files_.writers_[name_] = this;
  }
  ~WalWriter() override {
    const std::lock_guard lock(files_.mutex_);
    if (const auto registered = files_.writers_.find(name_); registered->second == this) files_.writers_.erase(registered);
  }

  IOStatus Append(const Slice& data, const IOOptions& options, Debug* debug) override {
    return after_append(data.size(), FSWritableFileOwnerWrapper::Append(data, options, debug));
  }
  IOStatus Append(const Slice& data, const IOOptions& options, const rocksdb::DataVerificationInfo& sums, Debug* debug) override {
    return after_append(data.size(), FSWritableFileOwnerWrapper::Append(data, options, sums, debug));
  }
  IOStatus Close(const IOOptions& options, Debug* debug) override {
    if (zeros_end_ > size_ && ::ftruncate(descriptor_.number(), static_cast<off_t>(size_)) == 0) zeros_end_ = size_;
    return FSWritableFileOwnerWrapper::Close(options, debug);
  }

  std::uint64_t size() const { return size_; }

 private:
  IOStatus after_append(std::size_t bytes, IOStatus status) {
    if (!status.ok()) return status;
    const std::uint64_t from = size_;
    size_ += bytes;
    if (size_ > zeros_end_) write_zeros(bytes);
    // Start the writeback now, so that it overlaps with RocksDB's memtable insert.
    ::sync_file_range(descriptor_.number(), static_cast<off_t>(from), static_cast<off_t>(bytes), SYNC_FILE_RANGE_WRITE);
    return status;
  }

  // Preallocates space for further appends. It is skipped after a large append, for which writing the zeros would cost more than
  // the metadata update. Failure, as on a full disk, is ignored.
  void write_zeros(std::size_t bytes) {
    if (!files_.preallocates_ || bytes > zeros_max / appends_ahead) return;
    static const std::string zeros(zeros_max, '\0');
    const std::size_t count = std::max(bytes * appends_ahead, zeros_min);
    const ssize_t written = ::pwrite(descriptor_.number(), zeros.data(), count, static_cast<off_t>(size_.load()));
    if (written > 0) zeros_end_ = size_ + static_cast<std::size_t>(written);
  }

  WalFiles& files_;
  const std::string name_;
  const OpenFile descriptor_;  // a second descriptor for the same file
  std::atomic<std::uint64_t> size_{0};
  std::uint64_t zeros_end_ = 0;
};

// A WAL file that is open for reading and appears to end at `end`.
class WalFiles::WalReader : public rocksdb::FSSequentialFileOwnerWrapper {
 public:
  WalReader(std::unique_ptr<rocksdb::FSSequentialFile> file, std::uint64_t end)
      : FSSequentialFileOwnerWrapper(std::move(file)), remaining_(end) {}

  IOStatus Read(std::size_t count, const IOOptions& options, Slice* result, char* scratch, Debug* debug) override {
    *result = Slice(scratch, 0);
    if (remaining_ == 0) return IOStatus::OK();
    IOStatus status =
        FSSequentialFileOwnerWrapper::Read(std::min<std::uint64_t>(count, remaining_), options, result, scratch, debug);
    remaining_ -= result->size();
    return status;
  }
  IOStatus Skip(std::uint64_t count) override {
    count = std::min(count, remaining_);
    remaining_ -= count;
    return FSSequentialFileOwnerWrapper::Skip(count);
  }

 private:
  std::uint64_t remaining_;
};

// Marks the end of recovery. Later reads need no search for the end of the records.
void WalFiles::opened() {
  const std::lock_guard lock(mutex_);
  opened_ = true;
}

IOStatus WalFiles::NewWritableFile(const std::string& name, const rocksdb::FileOptions& options,
                                   std::unique_ptr<rocksdb::FSWritableFile>* file, Debug* debug) {
  IOStatus status = FileSystemWrapper::NewWritableFile(name, options, file, debug);
  if (!status.ok() || !is_wal(name)) return status;
  try {
    *file = std::make_unique<WalWriter>(*this, name, std::move(*file));
  } catch (const std::system_error& error) {
    return IOStatus::IOError(error.what());
  }
  return status;
}

IOStatus WalFiles::NewSequentialFile(const std::string& name, const rocksdb::FileOptions& options,
                                     std::unique_ptr<rocksdb::FSSequentialFile>* file, Debug* debug) {
  IOStatus status = FileSystemWrapper::NewSequentialFile(name, options, file, debug);
  if (!status.ok() || !is_wal(name)) return status;
  {
    const std::lock_guard lock(mutex_);
    if (opened_) return status;
  }
  try {
    *file = std::make_unique<WalReader>(std::move(*file), end_of_wal(name));
  } catch (const std::system_error& error) {
    return IOStatus::IOError(error.what());
  }
  return status;
}

IOStatus WalFiles::GetFileSize(const std::string& name, const IOOptions& options, std::uint64_t* size, Debug* debug) {
  {
    const std::lock_guard lock(mutex_);
    if (const auto open = writers_.find(name); open != writers_.end()) return *size = open->second->size(), IOStatus::OK();
  }
  return FileSystemWrapper::GetFileSize(name, options, size, debug);
}

}  // namespace tally
