// A regular file that is hashed while it is read.
//
// A small file is loaded whole, so that its readers can start again without another read. A large file is read in windows, and a
// second thread loads and hashes a few windows ahead.
#pragma once

#include <condition_variable>
#include <deque>
#include <exception>
#include <memory>
#include <mutex>
#include <string>
#include <thread>

#include "files/tables/file_bytes.hpp"
#include "persistence/sha256.hpp"

namespace tally::backtest {

class HashedBytes final : public FileBytes {
 public:
  static constexpr std::size_t whole_bytes_max = std::size_t{4} << 20, window_bytes = std::size_t{1} << 20;

  explicit HashedBytes(const std::filesystem::path& file);

  std::size_t read(std::uint64_t offset, std::span<char> out) override;
  // Returns the whole content of a small file, or an empty view for a large file.
  std::string_view whole() const { return begin_ == 0 && !has_more() ? *window_ : std::string_view(); }
  // Reads the rest of the file, and returns its SHA-256 in hex. Call it once.
  std::string finish();

 private:
  using Window = std::shared_ptr<const std::string>;
  static constexpr std::size_t windows_ahead_max = 3;

  Window load(std::uint64_t offset);
  void hash_from(Window window, const std::stop_token& stop);
  void advance();
  bool has_more() const { return window_->size() == capacity_; }

  std::size_t capacity_;
  std::uint64_t begin_ = 0;  // the file offset of window_
  Window window_;

  std::mutex mutex_;  // guards ahead_ and failure_
  std::condition_variable_any changed_;
  std::deque<Window> ahead_;
  std::exception_ptr failure_;
  Digest digest_{};
  std::jthread thread_;  // last, because it uses the other members
};

}  // namespace tally::backtest
