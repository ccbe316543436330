#include "node/core/checksummed_file.hpp"

#include "messages/hex.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/sha256.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;

fs::path sum_of(const fs::path& file) { return file.parent_path() / ("." + file.filename().string() + ".sum"); }

// A checksum file contains "SHA-256 TIME\n". TIME is the modification time in ticks of the file system's clock.
std::string hash_in(const std::string& text) { return to_hex(sha256(std::as_bytes(std::span(text)))); }
std::string time_of(const fs::path& file) {
  return ' ' + std::to_string(fs::last_write_time(file).time_since_epoch().count()) + '\n';
}

}  // namespace

void keep_file(const fs::path& file, const std::string& text) {
  if (read_if_there(file) != text) write_file_atomically(file, text);
  const std::string sum = hash_in(text) + time_of(file);
  if (read_if_there(sum_of(file)) != sum) write_file_atomically(sum_of(file), sum);
}

bool is_as_written(const fs::path& file, const std::string& text) {
  const auto sum = read_if_there(sum_of(file));
  return !sum || !sum->ends_with(time_of(file)) || sum->starts_with(hash_in(text));
}

}  // namespace tally
