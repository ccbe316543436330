// A regular file that is hashed while it is read.
//
// A small file is loaded whole, so that its readers can start again without another read. A large file is read in windows, and a
// second thread loads and hashes the next window.
#pragma once

#include <future>
#include <string>

#include "files/tables/file_bytes.hpp"
#include "persistence/sha256.hpp"

namespace tally::backtest {

class HashedBytes final : public FileBytes {
 public:
  static constexpr std::size_t whole_bytes_max = std::size_t{4} << 20, window_bytes = std::size_t{1} << 20;

  explicit HashedBytes(const std::filesystem::path& file);

  std::size_t read(std::uint64_t offset, std::span<char> out) override;
  // Empty for a large file. Only finish() hashes these bytes, so the caller may do that instead.
  std::string_view whole() const { return begin_ == 0 && !has_more() ? window_ : std::string_view(); }
  // Reads the rest of the file, and returns its SHA-256 in hex. Call it once.
  std::string finish();

 private:
  void load_next(std::uint64_t offset);
  void advance();
  bool has_more() const { return window_.size() == capacity_; }

  std::size_t capacity_;
  std::uint64_t begin_ = 0;  // of window_ in the file
  std::string window_, next_;
  Sha256 hash_;
  std::shared_future<void> loading_;  // last, because its destructor waits for the thread
};

}  // namespace tally::backtest
