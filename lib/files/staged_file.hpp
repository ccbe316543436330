// A file that is there under its name only once it is whole: written beside it as FILE.part, renamed by commit(), else removed.
//
// What a link names is replaced, not the link. What is no regular file, as a pipe or /dev/stdout, is written as it is.
// A replaced file keeps its permissions.
#pragma once

#include <filesystem>
#include <fstream>
#include <span>
#include <string_view>

namespace tally {

class StagedFile {
 public:
  explicit StagedFile(const std::filesystem::path& file);  // throws std::system_error
  ~StagedFile();
  StagedFile(const StagedFile&) = delete;
  StagedFile& operator=(const StagedFile&) = delete;

  std::ostream& stream() { return out_; }
  void line(std::string_view text);  // a newline is added
  void finish();                     // everything is written, still beside it; throws std::system_error
  void commit();                     // after finish(); replaces what was there, durably
  static void commit_all(std::span<StagedFile* const> files);  // faster than committing each

 private:
  std::filesystem::path file_;
  std::filesystem::path beside_;  // empty: nothing is
  std::ofstream out_;
};

}  // namespace tally
