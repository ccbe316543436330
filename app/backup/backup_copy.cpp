#include "app/backup/backup_copy.hpp"

#include <spdlog/fmt/fmt.h>
#include <unistd.h>

#include <algorithm>
#include <boost/json.hpp>
#include <charconv>
#include <set>

#include "app/backup/summed_files.hpp"
#include "files/time_text.hpp"
#include "messages/json_text.hpp"
#include "messages/utf8.hpp"
#include "node/account/bundle/bundle.hpp"
#include "node/config/data_directory.hpp"
#include "node/core/failure.hpp"
#include "node/core/shard_names.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/entry_mark.hpp"
#include "persistence/export.hpp"
#include "persistence/line_file.hpp"
#include "persistence/replication/recovery.hpp"
#include "persistence/rocksdb_journal.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;
namespace json = boost::json;

constexpr int backup_format = 1;

// Empty if the file is missing or damaged.
std::string text_in_copy(const BackupCopy& copy, const std::string& name) try {
  return copy.read(name);
} catch (const std::runtime_error&) {
  return {};
}

// The other files are checked by a restore.
void read_copy_note(BackupCopy& copy) {
  const std::string text = text_in_copy(copy, BackupNote::file_name), sums = text_in_copy(copy, SummedFiles::list_name);
  copy.is_damaged = !sums.contains(SummedFiles::line_of(BackupNote::file_name, content_hash(text)));
  if (!copy.is_damaged) copy.note = backup_note_in(text);
}

// A series has at most one key. Several files are read, so that a damaged one does not make the right key look wrong.
std::set<std::string> key_ids_of_series(const fs::path& series) {
  std::set<std::string> ids;
  for (const std::uint64_t number : copy_numbers_in(series))
    for (const char* name : {BackupNote::file_name, SummedFiles::list_name})
      ids.insert(recovery_key_id_in(read_if_there(BackupCopy{series, number}.directory() / name).value_or("")));
  ids.erase("");
  return ids;
}

Damaged damaged_copy(const BackupCopy& copy, const fs::path& file, CopyCheck& check) {
  std::string advice = "Every copy beside it is damaged too, so use another backup";
  for (const BackupCopy& other : copies_of_series(copy.series, copy.key))
    if (check.can_restore(other)) advice = "Try --copy " + other.name() + ", of " + iso_time(other.note.at);
  return Damaged{
      fmt::format("the copy {} is damaged: {} is missing or does not match its checksum. {}. If the account still "
                  "exists, delete that file and run `tally backup`.",
                  copy.name(), file.string(), advice)};
}

void join_export_pieces(const BackupCopy& copy, Symbol shard, const fs::path& to) {
  CopyCheck check;
  const CopyCheck::Export exported = check.export_of(copy, shard);
  if (!exported.damaged.empty()) throw damaged_copy(copy, exported.damaged, check);
  const Offset end = copy.note.committed.at(shard);
  Offset written = 0;
  fs::create_directories(to.parent_path());
  LineWriter joined(to);
  for (const ExportPiece& piece : exported.pieces) {
    Offset offset = piece.first;
    read_zstd_lines(piece.content(), [&](std::string_view line) {
      if (offset > written && offset <= end) joined.line(line);
      ++offset;
    });
    written = piece.last;
  }
  joined.close();
}

// Null if the copy lacks it, or if its piece is damaged.
EntryPtr entry_of_copy(const BackupCopy& copy, Symbol shard, Offset offset) {
  if (!copy.note.committed.contains(shard) || copy.note.committed.at(shard) < offset) return nullptr;
  const std::vector<ExportPiece> pieces = copy.pieces(shard);
  const auto piece = std::ranges::lower_bound(pieces, offset, {}, &ExportPiece::last);
  return piece == pieces.end() ? nullptr : piece->entry(offset);
}

bool supersedes_copy(const BackupCopy& copy, const BackupCopy& other) {
  return &copy != &other && !other.is_damaged && std::ranges::all_of(other.note.committed, [&](const auto& shard) {
    const auto& [name, end] = shard;
    if (!is_account_shard(name)) return true;
    const EntryPtr ours = entry_of_copy(copy, name, end), theirs = entry_of_copy(other, name, end);
    return ours && theirs && place_mark(*ours) == place_mark(*theirs);
  });
}

// Two cluster nodes may each supersede the other, so a copy is dropped only in favour of one that remains.
void drop_superseded(std::vector<BackupCopy>& newest) {
  std::ranges::sort(newest, {}, [](const BackupCopy& copy) { return copy.note.at; });
  for (auto copy = newest.begin(); copy != newest.end();) {
    const auto contains_it = [&](const BackupCopy& other) { return supersedes_copy(other, *copy); };
    copy = std::ranges::any_of(newest, contains_it) ? newest.erase(copy) : copy + 1;
  }
}

}  // namespace

std::string backup_note_text(const BackupNote& note) {
  json::object shards;
  for (const auto& [shard, offset] : note.committed) shards[shard.text()] = offset;
  json::object fields{{"format", backup_format}, {"at", iso_time(note.at)}, {"committed", std::move(shards)}};
  if (note.folder) fields["folder"] = as_utf8(*note.folder);
  return json::serialize(fields) + '\n';
}

BackupNote backup_note_in(const std::string& text) {
  const json::value parsed = parse_json_text(text);
  if (parsed.at("format").to_number<int>() != backup_format)
    throw Damaged("this version of tally cannot read the backup's format. Use the version that created the backup.");
  BackupNote note{time_of_iso(parsed.at("at").as_string())};
  for (const auto& [shard, offset] : parsed.at("committed").as_object())
    note.committed[Symbol(shard)] = offset.to_number<Offset>();
  if (const json::value* folder = parsed.as_object().if_contains("folder")) note.folder.emplace(folder->as_string());
  return note;
}

std::string BackupCopy::name() const {
  return series.filename().string().substr(std::string_view(backup_series_prefix).size()) + '/' + std::to_string(number);
}

std::string BackupCopy::accounts() const {
  std::string text;
  for (const auto& [shard, end] : note.committed)
    if (is_account_shard(shard)) text += fmt::format("{}{} ({} entries)", text.empty() ? "" : ", ", shard.text(), end);
  return is_locked ? "NEEDS ITS RECOVERY KEY" : is_damaged ? "DAMAGED" : text;
}

fs::path BackupCopy::directory() const { return series / fmt::format("{:08}", number); }

std::string BackupCopy::read(const std::string& name) const { return key.decrypt(name, read_file(directory() / name)); }

fs::path BackupCopy::export_of(Symbol shard) const { return series / backup_export_name / directory_name(shard); }

fs::path BackupCopy::spare_export_of(Symbol shard) const { return series / backup_spare_name / directory_name(shard); }

std::vector<ExportPiece> BackupCopy::pieces(Symbol shard) const {
  std::vector<ExportPiece> all = export_pieces_in(export_of(shard), key).needed;
  std::erase_if(all, [&](const ExportPiece& piece) { return piece.first > note.committed.at(shard); });
  return all;
}

CopyCheck::Export CopyCheck::export_of(const BackupCopy& copy, Symbol shard) {
  std::vector<ExportPiece> all = copy.pieces(shard);
  std::ranges::move(export_pieces_in(copy.spare_export_of(shard), copy.key).needed, std::back_inserter(all));
  const Offset end = copy.note.committed.at(shard);
  Export found;
  for (Offset next = 1; next <= end; next = found.pieces.back().last + 1) {
    const auto holds_next = [&](const ExportPiece& piece) { return piece.first <= next && next <= piece.last; };
    const auto intact = std::ranges::find_if(all, [&](const ExportPiece& piece) {
      if (holds_next(piece) && !is_intact_.contains(piece.file)) is_intact_[piece.file] = piece.is_intact();
      return holds_next(piece) && is_intact_.at(piece.file);
    });
    if (intact == all.end()) {
      const auto damaged = std::ranges::find_if(all, holds_next);
      found.damaged = (damaged == all.end() ? export_piece(copy.export_of(shard), next, end, copy.key) : *damaged).file;
      break;
    }
    found.pieces.push_back(*intact);
  }
  return found;
}

bool CopyCheck::can_restore(const BackupCopy& copy) try {
  const auto matches = [&](const auto& file) { return content_hash(copy.read(file.first)) == file.second; };
  const auto is_complete = [&](const auto& shard) { return export_of(copy, shard.first).damaged.empty(); };
  return !copy.is_damaged && std::ranges::all_of(listed_sums(copy.directory(), copy.key), matches) &&
         std::ranges::all_of(copy.note.committed, is_complete);
} catch (const std::runtime_error&) {
  return false;
}

std::vector<fs::path> backup_series_in(const fs::path& folder) {
  const auto is_series = [](const fs::path& path) {
    std::error_code closed;  // reading it reports this
    return path.filename().string().starts_with(backup_series_prefix) &&
           (fs::is_directory(path / backup_export_name, closed) || closed == std::errc::permission_denied);
  };
  if (!fs::is_directory(folder)) return {};
  for (const fs::path& series : {fs::canonical(folder), fs::canonical(folder).parent_path()})
    if (is_series(series)) return {series};
  std::vector<fs::path> found;
  for (const fs::directory_entry& inside : fs::directory_iterator(folder))
    if (is_series(inside.path())) found.push_back(inside.path());
  std::ranges::sort(found);
  return found;
}

std::vector<std::uint64_t> copy_numbers_in(const fs::path& series) {
  if (::access(series.c_str(), R_OK) != 0 && errno == EACCES)
    throw Failure(series.string() +
                  " belongs to another user. If it is your backup, run `sudo chown -R $USER` on it. Otherwise " +
                  "name your own subfolder.");
  std::vector<std::uint64_t> numbers;
  for (const fs::directory_entry& file : fs::directory_iterator(series)) {
    const std::string name = file.path().filename();
    BackupCopy copy{.series = series};
    std::from_chars(name.data(), name.data() + name.size(), copy.number);
    if (copy.directory() == file.path()) numbers.push_back(copy.number);
  }
  std::ranges::sort(numbers);
  return numbers;
}

std::vector<BackupCopy> copies_of_series(const fs::path& series, const RecoveryKey& key) {
  const std::set<std::string> key_ids = key_ids_of_series(series);
  const bool fits = key_ids.contains(key.id());
  BackupCopy copy{.series = series, .is_locked = !key_ids.empty() && !fits, .key = fits ? key : RecoveryKey()};
  std::vector<BackupCopy> copies;
  for (const std::uint64_t number : copy_numbers_in(series)) {
    copy.number = number;
    if (fs::exists(copy.directory() / SummedFiles::list_name)) read_copy_note(copies.emplace_back(copy));
  }
  return copies;
}

bool needs_another_key(const fs::path& series, const RecoveryKey& key) {
  return std::ranges::any_of(copies_of_series(series, key), &BackupCopy::is_locked);
}

void refuse_recovery_key(const RecoveryKey& key) {
  throw BadRequest(key.empty() ? "the backup is encrypted. Pass its recovery key with --recovery-key-file FILE."
                               : "wrong recovery key: the backup was encrypted with another one. Use the key that was shown or "
                                 "saved when its node's backups were set up.");
}

BackupCopy chosen_copy(const fs::path& folder, const std::string& name, const RecoveryKey& key) {
  std::vector<BackupCopy> found;
  for (const fs::path& series : backup_series_in(folder)) {
    const std::vector<BackupCopy> copies = copies_of_series(series, key);
    const auto is_chosen = [&](const BackupCopy& copy) {
      if (!name.empty()) return copy.name() == name;
      return fs::canonical(folder).parent_path() == series ? fs::equivalent(folder, copy.directory()) : &copy == &copies.back();
    };
    std::ranges::copy_if(copies, std::back_inserter(found), is_chosen);
  }
  if (found.empty())
    throw NotFound(name.empty() ? "no complete backup in " + folder.string() + ". Check --from."
                                : "no copy '" + name + "' in " + folder.string() + ". --list shows their names.");
  // A copy that cannot be read may be the newest, so it is never passed over in silence.
  const auto locked = std::ranges::count_if(found, &BackupCopy::is_locked);
  if (locked == std::ssize(found) || (locked > 0 && key.empty())) refuse_recovery_key(key);
  drop_superseded(found);
  if (found.size() > 1) {
    std::string choices;
    for (const BackupCopy& copy : found)
      choices +=
          fmt::format("\n  --copy {}  {}  {}", copy.name(), copy.is_damaged ? "" : iso_time(copy.note.at), copy.accounts());
    throw BadRequest(
        folder.string() +
        " holds different books, such as two accounts or a trial restore, or uses several keys. Choose one:" + choices);
  }
  if (CopyCheck check; found.front().is_damaged)
    throw damaged_copy(found.front(), found.front().directory() / BackupNote::file_name, check);
  return found.front();
}

void import_copy(const BackupCopy& copy, const fs::path& directory) {
  const fs::path exported = directory / backup_export_name, journal = DataDirectory{directory}.journal();
  for (const auto& [shard, end] : copy.note.committed)
    join_export_pieces(copy, shard, exported / directory_name(shard) / "entries.jsonl.zst");
  {
    RocksDbOptions options;
    options.disk_reserve_bytes = 0;
    RocksDbJournal imported(journal, options);
    import_journal(exported, imported);
  }
  replication::recover_alone(journal);  // a new generation, so that no order id repeats
  fs::remove_all(exported);
}

}  // namespace tally
