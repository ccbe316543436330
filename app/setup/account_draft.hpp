// A new account, which is staged in a folder inside its data directory. That directory may be a mount point, or have a parent
// that only root can write to, so it cannot be replaced as a whole.
//
// The journal is moved in last. Until then the directory holds no account, and the next draft removes the leftovers of an
// interrupted one.
#pragma once

#include "node/config/data_directory.hpp"
#include "persistence/staged_directory.hpp"

namespace tally {

// Moves the account in `draft`, a folder inside `target`, into `target`. Throws Refused if that would overwrite anything.
void publish_account(const DataDirectory& draft, const DataDirectory& target);

// True if the directory holds only harmless entries: dotfiles, lost+found, or leftovers of a failed start or an interrupted
// draft.
bool is_unused(const DataDirectory& data);

class AccountDraft {
 public:
  // Throws Refused if `target` holds an account or its files, and DirectoryTaken if another draft is under way.
  explicit AccountDraft(DataDirectory target);

  const std::filesystem::path& path() const { return staged_.path(); }
  // Throws BadRequest if the draft has that file with another content.
  void write(const std::string& name, const std::string& content) const;
  void publish() const;

 private:
  DataDirectory target_;
  StagedDirectory staged_;  // never committed: it provides the lock and the cleanup
};

}  // namespace tally
