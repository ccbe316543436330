#include "app/setup/backup_question.hpp"

#include <algorithm>
#include <iostream>

#include "app/backup/backup_copy.hpp"
#include "app/backup/backup_folder.hpp"
#include "app/setup/prompt.hpp"
#include "node/core/failure.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

bool looks_like_path(const std::string& typed) { return typed.contains('/'); }

RecoveryKey recovery_key_in_file(const std::filesystem::path& file) {
  const auto text = read_if_there(file, 4'096);
  if (!text) throw BadRequest("cannot read the recovery key's file. Check its path and permissions.");  // the path may be the key
  return RecoveryKey(*text);
}

// Returns the key that the file has. A missing or empty file gets `key`.
RecoveryKey key_saved_in(const std::filesystem::path& file, const RecoveryKey& key, const DataDirectory& data,
                         const std::string& folder) {
  if (is_within_folder(file, data.path) || (!folder.empty() && is_within_folder(file, folder)))
    throw BadRequest(
        "the recovery key must be kept apart from the account and its backups. Choose a file outside their folders.");
  if (std::filesystem::exists(file) && !(std::filesystem::is_regular_file(file) && std::filesystem::is_empty(file)))
    return recovery_key_in_file(file);
  try {
    write_private_file_atomically(file, key.text() + '\n');
  } catch (const std::system_error& error) {
    throw BadRequest("cannot save the recovery key to " + file.string() + ": " + error.code().message() +
                     ". Choose another file.");
  }
  std::cerr << "Saved the recovery key to " << file.string() << ". Keep a copy away from this machine, because no backup can be "
            << "restored without it.\n";
  return recovery_key_in_file(file);
}

}  // namespace

void ask_for_backups(const DataDirectory& data, const DataDirectory& settings, const BackupAnswers& answers, bool interactive) {
  std::string folder;
  answer_question({"--backup", "Folder for automatic backups (its full path on another disk, or none)", "none"}, answers.folder,
                  interactive, [&](const std::string& typed) {
                    if (typed == "none" || typed == "no") return;
                    if (answers.folder.empty() && !looks_like_path(typed))
                      throw BadRequest("type a path such as /media/ada/disk/tally, or none");
                    folder = prepare_backup_folder(data, typed);
                  });
  set_recovery_key(settings, confirmed_recovery_key(data, folder, answers.key_file, interactive && !folder.empty()));
  if (!folder.empty()) set_backup_folder(settings, folder);
}

RecoveryKey confirmed_recovery_key(const DataDirectory& data, const std::string& folder, const std::string& key_file,
                                   bool interactive) {
  RecoveryKey own = recovery_key_of(data);
  if (key_file.empty() && (!interactive || !own.empty())) return own;
  const RecoveryKey offered = own.empty() ? RecoveryKey::generate() : own;
  if (key_file.empty())
    std::cerr
        << "\nBackups are encrypted with this recovery key. It is shown only now, and no backup can be restored without it.\n"
        << "Write it down, and keep it away from this machine. If you have a key already, such as another node's, use that "
        << "one.\n\n    " << offered.text() << "\n\n";
  RecoveryKey confirmed;
  answer_question({recovery_key_option, "Type the key to confirm it, or the full path of a file to save it to"}, key_file,
                  interactive, [&](const std::string& answer) {
                    const bool is_file = !key_file.empty() || looks_like_path(answer);
                    confirmed = is_file ? key_saved_in(typed_backup_path(answer), offered, data, folder) : RecoveryKey(answer);
                  });
  if (!own.empty() && confirmed != own)
    throw BadRequest("this node has another recovery key, which its earlier copies need. To replace it, move " +
                     recovery_key_file(data).string() + " to a safe place first.");
  return confirmed;
}

RecoveryKey recovery_key_for(const std::string& folder, const std::string& key_file, RecoveryKey known, bool interactive) {
  if (!key_file.empty()) return recovery_key_in_file(key_file);
  const std::vector<std::filesystem::path> all = backup_series_in(folder);
  const auto locked_series = [&](const RecoveryKey& key) {
    return std::ranges::count_if(all, [&](const auto& series) { return needs_another_key(series, key); });
  };
  const auto encrypted = locked_series({});
  if (!interactive || encrypted == 0 || locked_series(known) < encrypted) return known;
  answer_question({recovery_key_option, "Recovery key of the backup, or the full path of its file", "none"}, "", true,
                  [&](const std::string& typed) {
                    if (typed == "none") return;
                    const RecoveryKey key =
                        looks_like_path(typed) ? recovery_key_in_file(typed_backup_path(typed)) : RecoveryKey(typed);
                    if (locked_series(key) == encrypted) refuse_recovery_key(key);
                    known = key;
                  });
  return known;
}

}  // namespace tally
