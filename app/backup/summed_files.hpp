// Files that are copied with their SHA-256, and the list of these sums: SHA256SUMS, as `sha256sum -c` reads it.
#pragma once

#include <filesystem>
#include <map>
#include <string>

#include "node/storage/recovery_key.hpp"

namespace tally {

class SummedFiles {
 public:
  static constexpr const char* list_name = "SHA256SUMS";
  static std::string line_of(const std::string& name, const std::string& sum) { return sum + "  " + name + "\n"; }

  // Copies `from` to `directory`/`name`, synced, and answers its sum. Throws std::system_error.
  const std::string& copy(const std::filesystem::path& from, const std::filesystem::path& directory, const std::string& name);
  const std::string& write(const std::filesystem::path& directory, const std::string& name, const std::string& text);
  // The list itself, of all that was copied and written; to be written last.
  void write_list(const std::filesystem::path& directory) const;

  std::uint64_t bytes() const { return bytes_; }
  std::size_t count() const { return sums_.size(); }

 private:
  std::map<std::string, std::string> sums_;   // by name
  std::uint64_t bytes_ = 0;
};

// What the list of `directory` says, by name. Throws CommandFailed: exit_not_found without a list; exit_differs where it cannot
// be read, or does not name exactly the files that are there.
std::map<std::string, std::string> listed_sums(const std::filesystem::path& directory, const RecoveryKey& key = {});

}  // namespace tally
