#include "app/backtest/output_directory.hpp"

#include <fcntl.h>

#include <cerrno>
#include <system_error>

#include "app/exit_code.hpp"
#include "persistence/open_file.hpp"

namespace tally::backtest {

namespace fs = std::filesystem;

namespace {

constexpr std::uint64_t piece = 1 << 19;  // that the disk is given at a time

void check_free(const fs::path& directory, bool overwrite) {
  if (!fs::exists(directory)) return;
  const std::string name = directory.string();
  if (!fs::is_directory(directory)) throw CommandFailed(exit_usage, name + " exists and is not a directory. Pass another --out.");
  if (fs::is_empty(directory)) return;
  if (!fs::exists(directory / manifest_name))
    throw CommandFailed(exit_usage, name + " is not empty and does not hold a backtest. Pass another --out.");
  if (!overwrite) throw CommandFailed(exit_usage, name + " already holds a run. Pass --overwrite or another --out.");
}

[[noreturn]] void failed(const fs::path& file) {
  throw std::system_error(errno != 0 ? errno : EIO, std::generic_category(), file.string());
}

// Checked before anything is made.
fs::path checked(const fs::path& directory, bool overwrite) {
  check_free(directory, overwrite);
  return directory;
}

}  // namespace

OutputDirectory::OutputDirectory(const fs::path& directory, bool overwrite)
    : staged_(checked(directory, overwrite), {.replaces = true, .shared = true}) {}

void OutputDirectory::write(const std::string& name, std::string_view content) const {
  LineFile file(at(name));
  file.bytes(content.data(), content.size());
  file.finish();
}

LineFile::LineFile(const fs::path& file) : file_(file), buffer_(1 << 16, '\0') {
  out_.rdbuf()->pubsetbuf(buffer_.data(), static_cast<std::streamsize>(buffer_.size()));
  errno = 0;
  out_.open(file_, std::ios::binary | std::ios::trunc);
  if (!out_) failed(file_);
}

void LineFile::line(std::string_view text) {
  bytes(text.data(), text.size());
  out_.put('\n');
}

void LineFile::bytes(const void* data, std::size_t count) {
  errno = 0;
  out_.write(static_cast<const char*>(data), static_cast<std::streamsize>(count));
  if (!out_) failed(file_);
  size_ += count;
  if (size_ < sent_ + piece + buffer_.size()) return;
  const std::uint64_t end = (size_ - buffer_.size()) / piece * piece;
  ::sync_file_range(OpenFile(file_, O_RDONLY).number(), static_cast<off_t>(sent_), static_cast<off_t>(end - sent_),
                    SYNC_FILE_RANGE_WRITE);  // where that fails, so does commit()
  sent_ = end;
}

void LineFile::finish() {
  errno = 0;
  out_.close();
  if (!out_) failed(file_);
}

}  // namespace tally::backtest
