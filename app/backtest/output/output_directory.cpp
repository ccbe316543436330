#include "app/backtest/output/output_directory.hpp"

#include <fcntl.h>

#include "app/exit_code.hpp"

namespace tally::backtest {

namespace fs = std::filesystem;

namespace {

constexpr std::uint64_t piece = 1 << 18;  // that the disk is given at a time
constexpr std::uint64_t first_piece = 1 << 16;  // so that a full disk is noticed early

void check_free(const fs::path& directory, bool overwrite) {
  if (!fs::exists(directory)) return;
  const std::string name = directory.string();
  if (!fs::is_directory(directory)) throw CommandFailed(exit_usage, name + " exists and is not a directory. Pass another --out.");
  if (fs::is_empty(directory)) return;
  if (!fs::exists(directory / manifest_name))
    throw CommandFailed(exit_usage, name + " is not empty and does not hold a backtest. Pass another --out.");
  if (!overwrite) throw CommandFailed(exit_usage, name + " already holds a run. Pass --overwrite or another --out.");
}

// Checked before anything is made.
fs::path checked(const fs::path& directory, bool overwrite) {
  check_free(directory, overwrite);
  return directory;
}

}  // namespace

OutputDirectory::OutputDirectory(const fs::path& directory, bool overwrite, bool is_private)
    : staged_(checked(directory, overwrite), {.replaces = true, .shared = !is_private}) {}

void OutputDirectory::write(const std::string& name, std::string_view content) const {
  OpenFile file(at(name), O_WRONLY | O_CREAT | O_TRUNC, 0666);
  file.write(content);
  ::sync_file_range(file.number(), 0, 0, SYNC_FILE_RANGE_WRITE);  // if this fails, so does commit()
}

LineFile::LineFile(const fs::path& file) : path_(file), file_(file, O_WRONLY | O_CREAT | O_TRUNC, 0666) {}

void LineFile::line(std::string_view text) {
  pieces_.filling() += text;
  bytes("\n", 1);
}

void LineFile::bytes(const void* data, std::size_t count) {
  std::string& text = pieces_.filling();
  text.append(static_cast<const char*>(data), count);
  if (text.size() < (submitted_ ? piece : first_piece)) return;
  submitted_ = true;
  pieces_.submit();
}

void LineFile::finish() {
  pieces_.drain();
  digest_ = hash_.finish();
}

void LineFile::write_piece(std::string& text) {
  hash_.update(std::as_bytes(std::span(text)));
  file_.write(text);
  // If this fails, so does commit().
  ::sync_file_range(file_.number(), static_cast<off_t>(written_), static_cast<off_t>(text.size()), SYNC_FILE_RANGE_WRITE);
  written_ += text.size();
  text.clear();
}

}  // namespace tally::backtest
