// The forms of `tally backup` and `tally restore` that work on a backup folder.
#pragma once

#include "app/backup/backup.hpp"
#include "app/commands/command_line.hpp"
#include "app/setup/backup_question.hpp"

namespace tally {

// Prints a line for each file, from which tallyd sees that the disk responds.
BackupReport back_up_incrementally(const CommandLine& line, const std::string& folder);
// A running node makes the backup itself, so that the result also holds for its sandbox.
void back_up_now(const CommandLine& line);
// An empty folder keeps the present one.
void set_up_automatic_backups(const CommandLine& line, const BackupAnswers& answers);
void list_backup_copies(const CommandLine& line, const std::string& folder, const RecoveryKey& key);
// Restores into a temporary directory, and removes it.
BackupReport verify_backup(const std::string& from, const std::string& copy, const RecoveryKey& key);

}  // namespace tally
