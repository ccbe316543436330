// The directory of one run: it is there under its name only once it is whole.
#pragma once

#include <filesystem>
#include <fstream>
#include <string>
#include <string_view>

#include "app/backtest/output/double_buffer.hpp"
#include "persistence/open_file.hpp"
#include "persistence/sha256.hpp"
#include "persistence/staged_directory.hpp"

namespace tally::backtest {

inline constexpr const char* manifest_name = "run.json";

class OutputDirectory {
 public:
  // Throws CommandFailed where `directory` is there and not empty, unless `overwrite` is asked for and it is a run's own (it
  // has a manifest). Nothing of it is touched before commit(). Only its owner can read a private directory.
  OutputDirectory(const std::filesystem::path& directory, bool overwrite, bool is_private);

  std::filesystem::path at(const std::string& name) const { return staged_.path() / name; }  // while it is being written
  void write(const std::string& name, std::string_view content) const;              // throws std::system_error
  // Everything is on disk under its name.
  void commit() { staged_.commit(); }

  const std::filesystem::path& path() const { return staged_.name(); }

 private:
  StagedDirectory staged_;
};

// Lines into a file of such a directory. What cannot be written is told as soon as it is known, by finish() at the latest:
// std::system_error. The disk takes a long file while it grows, so that commit() has little to wait for.
// Whole pieces are written and hashed on another thread, one at a time.
class LineFile {
 public:
  explicit LineFile(const std::filesystem::path& file);
  void line(std::string_view text);
  void bytes(const void* data, std::size_t count);
  void finish();

  const std::filesystem::path& path() const { return path_; }
  const Digest& sha256() const { return digest_; }  // after finish()

 private:
  void write_piece(std::string& text);

  std::filesystem::path path_;
  OpenFile file_;
  bool submitted_ = false;
  std::uint64_t written_ = 0;
  Sha256 hash_;
  Digest digest_{};
  DoubleBuffer<std::string> pieces_{[this](std::string& text) { write_piece(text); }};
};

}  // namespace tally::backtest
