// The questions for a node's backup folder and its recovery key.
#pragma once

#include <string>

#include "node/storage/recovery_key.hpp"

namespace tally {

inline constexpr const char* recovery_key_option = "--recovery-key-file";
inline constexpr const char* recovery_key_help =
    "File with the recovery key that encrypts the backups. A missing file is created (default: a prompt, or no encryption in a "
    "script)";

// The values of the options. An empty one is asked for, if a person is there.
struct BackupAnswers {
  std::string folder{}, key_file{};
};

// Asks for the folder and the key of the node `data`, and stores them in `settings`, which is `data` or its draft. Throws Failure
// or CommandFailed.
void ask_for_backups(const DataDirectory& data, const DataDirectory& settings, const BackupAnswers& answers, bool interactive);

// Returns a key that the user has typed or has in a file. If nobody is asked and no file is named, it returns the node's own
// key, which may be empty.
RecoveryKey confirmed_recovery_key(const DataDirectory& data, const std::string& folder, const std::string& key_file,
                                   bool interactive);

// The key for a restore: that of `key_file`, or else `known`, or else one that the user types because `folder` needs it.
RecoveryKey recovery_key_for(const std::string& folder, const std::string& key_file, RecoveryKey known, bool interactive);

}  // namespace tally
