// The key that encrypts a node's backups with AES-256-GCM. See docs/internals/formats/backup.md#encryption.
//
// The node keeps it in one private file, which no backup contains. No error message repeats it.
#pragma once

#include <string>
#include <string_view>

#include "node/config/data_directory.hpp"

namespace tally {

class RecoveryKey {
 public:
  RecoveryKey() = default;  // no key: encrypt() and decrypt() return their input
  // Ignores letter case, spaces and hyphens. Throws BadRequest if the key is mistyped.
  explicit RecoveryKey(std::string_view typed);
  static RecoveryKey generate();

  bool empty() const { return digits_.empty(); }
  bool operator==(const RecoveryKey&) const = default;
  std::string text() const;  // as the user writes it down
  std::string id() const;    // public

  // `name` is authenticated too, so that one file cannot replace another.
  std::string encrypt(const std::string& name, std::string content) const;
  std::string decrypt(const std::string& name, std::string stored) const;  // throws Damaged

 private:
  std::string digits_;
};

// The id of the key that has encrypted these bytes, or an empty string if they are not encrypted.
std::string recovery_key_id_in(std::string_view stored);

std::filesystem::path recovery_key_file(const DataDirectory& data);
// Empty if the node has none. Throws if its file is unreadable or damaged, so that no copy is plain by accident.
RecoveryKey recovery_key_of(const DataDirectory& data);
void set_recovery_key(const DataDirectory& data, const RecoveryKey& key);

}  // namespace tally
