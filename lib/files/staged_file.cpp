#include "files/staged_file.hpp"

#include <array>
#include <cerrno>
#include <system_error>
#include <vector>

#include "persistence/atomic_file.hpp"

namespace tally {
namespace fs = std::filesystem;

StagedFile::StagedFile(const fs::path& file) : file_(file) {
  const bool there = fs::exists(file);
  if (!there || fs::is_regular_file(file)) {
    if (there) file_ = fs::canonical(file);
    beside_ = file_.string() + ".part";
  }
  errno = 0;
  out_.open(beside_.empty() ? file_ : beside_, std::ios::binary | std::ios::trunc);
  if (!out_) throw std::system_error(errno, std::generic_category(), "cannot write " + file.string());
  std::error_code unsupported;  // FAT and many network shares have no modes
  if (there && !beside_.empty()) fs::permissions(beside_, fs::status(file_).permissions(), unsupported);
}

StagedFile::~StagedFile() {
  if (beside_.empty()) return;
  std::error_code ignored;
  fs::remove(beside_, ignored);
}

void StagedFile::line(std::string_view text) { out_ << text << '\n'; }

void StagedFile::finish() {
  errno = 0;
  out_.close();
  if (!out_) throw std::system_error(errno != 0 ? errno : EIO, std::generic_category(), "cannot write " + file_.string());
}

void StagedFile::commit() { commit_all(std::array{this}); }

void StagedFile::commit_all(std::span<StagedFile* const> files) {
  std::vector<FileReplacement> replacements;
  for (const StagedFile* file : files)
    if (!file->beside_.empty()) replacements.push_back({file->beside_, file->file_});
  replace_files(replacements);
  for (StagedFile* file : files) file->beside_.clear();
}

}  // namespace tally
