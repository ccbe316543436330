// An open file or directory. It is closed on destruction, and child processes do not inherit it. Every failure throws
// std::system_error with the file's name.
#pragma once

#include <cstddef>
#include <filesystem>
#include <span>
#include <string_view>

namespace tally {

class OpenFile {
 public:
  OpenFile() = default;  // refers to no file
  OpenFile(std::filesystem::path path, int flags, unsigned mode = 0600);
  ~OpenFile();
  OpenFile(OpenFile&& other) noexcept;
  OpenFile& operator=(OpenFile&& other) noexcept;

  // Returns the number of bytes read, which is 0 at the end.
  std::size_t read(std::span<char> to) const;
  void write(std::string_view bytes) const;  // retries until all bytes are written
  void sync() const;
  // False if another process holds the lock.
  bool try_lock() const;

  int number() const { return descriptor_; }  // the file descriptor

 private:
  [[noreturn]] void fail() const;

  std::filesystem::path path_;
  int descriptor_ = -1;
};

}  // namespace tally
