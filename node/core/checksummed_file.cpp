// Detects corruption of a user-editable file through a checksum stored beside it. Changed content with an unchanged modification
// time is corruption, not an edit.
#include "node/core/checksummed_file.hpp"

#include "messages/hex.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/sha256.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;

fs::path checksum_path_for(const fs::path& file) { return file.parent_path() / ("." + file.filename().string() + ".sum"); }

// A checksum file contains "SHA-256 TIME\n". TIME is the modification time in ticks of the file system's clock.
std::string content_sha256_hex(const std::string& text) { return to_hex(sha256(std::as_bytes(std::span(text)))); }
std::string modification_time_suffix(const fs::path& file) {
  return ' ' + std::to_string(fs::last_write_time(file).time_since_epoch().count()) + '\n';
}

}  // namespace

// Writes the file and its checksum, unless they are up to date.
void keep_file(const fs::path& file, const std::string& text) {
  if (read_if_there(file) != text) write_file_atomically(file, text);
  const std::string sum = content_sha256_hex(text) + modification_time_suffix(file);
  if (read_if_there(checksum_path_for(file)) != sum) write_file_atomically(checksum_path_for(file), sum);
}

bool is_as_written(const fs::path& file, const std::string& text) {
  const auto sum = read_if_there(checksum_path_for(file));
  return !sum || !sum->ends_with(modification_time_suffix(file)) || sum->starts_with(content_sha256_hex(text));
}

}  // namespace tally
