// The incremental copies in a backup folder, and how to read them. See docs/internals/formats/backup.md.
//
// A copy is a full backup's directory without the checkpoint. The copies of one series share a journal export instead, and each
// one's backup.json tells where in that export it ends. A spare export reaches to the newest monthly copy, so that no single file
// can spoil all copies.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "app/backup/export_pieces.hpp"

namespace tally {

inline constexpr const char* backup_series_prefix = "tallystick-";
inline constexpr const char* backup_export_name = "export";
inline constexpr const char* backup_spare_name = "spare";

// The file backup.json, which every full backup and every copy has.
struct BackupNote {
  static constexpr const char* file_name = "backup.json";

  Time at{};
  std::map<Symbol, Offset> committed{};
  std::optional<std::string> folder{};  // of the node's automatic backups, or empty. Earlier releases omit it
};

std::string backup_note_text(const BackupNote& note);
BackupNote backup_note_in(const std::string& text);  // throws Damaged if its format is newer

struct BackupCopy {
  std::filesystem::path series{};
  std::uint64_t number = 0;  // orders the copies of a series, whatever the clock said
  BackupNote note{};
  bool is_damaged = false;  // its note is unknown
  bool is_locked = false;   // it is encrypted with a key that was not given. It then counts as damaged too
  RecoveryKey key{};        // empty if it is plain or locked

  std::string name() const;  // as `tally restore --copy` takes it
  std::string accounts() const;
  std::filesystem::path directory() const;
  std::string read(const std::string& name) const;  // a file of its directory, decrypted
  std::filesystem::path export_of(Symbol shard) const;
  std::filesystem::path spare_export_of(Symbol shard) const;
  // The pieces that hold its entries. The last one may hold later entries too.
  std::vector<ExportPiece> pieces(Symbol shard) const;
};

// Checks the files of copies on the disk, and reads each piece that they share only once.
class CopyCheck {
 public:
  struct Export {
    std::vector<ExportPiece> pieces{};  // intact, and in order. They may overlap
    std::filesystem::path damaged{};    // the piece that would continue them, if they end too early
  };

  Export export_of(const BackupCopy& copy, Symbol shard);
  bool can_restore(const BackupCopy& copy);

 private:
  std::map<std::filesystem::path, bool> is_intact_;
};

// `folder` may itself be a series, or a directory of one.
std::vector<std::filesystem::path> backup_series_in(const std::filesystem::path& folder);
// The numbers of a series' directories, in order. They include copies that are not complete.
std::vector<std::uint64_t> copy_numbers_in(const std::filesystem::path& series);
// The complete ones, the oldest first. A plain series ignores the key.
std::vector<BackupCopy> copies_of_series(const std::filesystem::path& series, const RecoveryKey& key = {});
bool needs_another_key(const std::filesystem::path& series, const RecoveryKey& key);
// Throws BadRequest, with the remedy for a missing or a wrong key.
[[noreturn]] void refuse_recovery_key(const RecoveryKey& key);

// The copy of this name, or the newest if `name` is empty. Time does not decide between series, because a trial restore of an
// old copy makes newer copies of worse books. Throws NotFound, Damaged, or BadRequest if the user must choose.
BackupCopy chosen_copy(const std::filesystem::path& folder, const std::string& name, const RecoveryKey& key = {});

// Gives a data directory the copy's journal, with a new identity. Throws Damaged.
void import_copy(const BackupCopy& copy, const std::filesystem::path& directory);

}  // namespace tally
