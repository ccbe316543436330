// Raw reads from an input file. To limit the number of open descriptors, regular files beyond descriptors_max are reopened for
// each read.
#include "files/tables/file_bytes.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>

#include "files/tables/column_mapping.hpp"
#include "files/text_lines.hpp"

namespace tally {
namespace {

std::atomic<int> input_descriptors = 0;

struct OpenedInput {
  explicit OpenedInput(const std::filesystem::path& file) : descriptor(::open(file.c_str(), O_RDONLY | O_CLOEXEC)) {
    if (descriptor >= 0 && ::fstat(descriptor, &status) == 0 && !S_ISDIR(status.st_mode)) return;
    if (descriptor >= 0) ::close(descriptor);
    throw TextFileError("cannot open " + file.string());
  }
  ~OpenedInput() {
    if (descriptor >= 0) ::close(descriptor);
  }
  OpenedInput(const OpenedInput&) = delete;

  std::pair<std::uint64_t, std::uint64_t> identity() const { return {status.st_dev, status.st_ino}; }

  int descriptor;
  struct stat status = {};
};

}  // namespace

FileBytes::FileBytes(std::filesystem::path file) : path_(std::move(file)) {
  OpenedInput input(path_);
  identity_ = input.identity();
  if (S_ISREG(input.status.st_mode)) size_ = input.status.st_size;
  if (size_ && input_descriptors >= descriptors_max) return;
  descriptor_ = std::exchange(input.descriptor, -1);
  ++input_descriptors;
}

FileBytes::~FileBytes() {
  if (descriptor_ < 0) return;
  ::close(descriptor_);
  --input_descriptors;
}

std::size_t FileBytes::read(std::uint64_t offset, std::span<char> out) {
  std::optional<OpenedInput> reopened;
  if (descriptor_ < 0 && reopened.emplace(path_).identity() != identity_)
    throw TextFileError(path_.filename().string() + " was replaced while it was being read. Run the command again");
  const int descriptor = reopened ? reopened->descriptor : descriptor_;
  std::size_t done = 0;
  while (done < out.size()) {
    const ssize_t count = size_ ? ::pread(descriptor, &out[done], out.size() - done, static_cast<off_t>(offset + done))
                                : ::read(descriptor, &out[done], out.size() - done);
    if (count == 0) break;
    if (count < 0 && errno != EINTR) throw TextFileError(path_.filename().string() + " cannot be read");
    if (count > 0) done += static_cast<std::size_t>(count);
  }
  return done;
}

std::shared_ptr<FileBytes> open_table_bytes(const std::filesystem::path& file, const TableOptions& options,
                                            std::shared_ptr<FileBytes> bytes) {
  if (!bytes) bytes = std::make_shared<FileBytes>(file);
  if (auto sheets = ColumnMapping(options.columns).all_of("sheet"); !sheets.empty()) bytes->sheets = std::move(sheets);
  if (!options.product.empty()) bytes->product = options.product;
  return bytes;
}

}  // namespace tally
