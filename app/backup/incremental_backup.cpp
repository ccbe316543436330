#include "app/backup/incremental_backup.hpp"

#include <fcntl.h>
#include <spdlog/spdlog.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <span>

#include "app/backup/backup_folder.hpp"
#include "app/backup/summed_files.hpp"
#include "files/time_text.hpp"
#include "node/account/access/node_access.hpp"
#include "node/account/bundle/bundle.hpp"
#include "node/config/cluster_settings.hpp"
#include "node/core/failure.hpp"
#include "node/views/topics/topic_files.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/entry_mark.hpp"
#include "persistence/export.hpp"
#include "persistence/open_file.hpp"
#include "persistence/replication/identity.hpp"
#include "persistence/staged_directory.hpp"
#include "persistence/written_file.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;

struct RetentionPeriod {
  std::size_t date_length;  // of the prefix of an ISO date that names it
  std::size_t kept;

  std::string of(Time time) const { return iso_date(time).substr(0, date_length); }
};
constexpr RetentionPeriod retention_periods[] = {{7, 12}, {10, 7}};  // months, days

constexpr std::uint64_t reread_bytes_daily = 16U << 20U, reread_bytes_otherwise = 256U << 10U;
// Small pieces are merged up to each of these sizes. So an entry is written three times, and the pieces stay few.
constexpr std::uint64_t merged_piece_bytes[] = {32U << 10U, 256U << 10U};
constexpr const char* unfinished_piece = "new.zst";
constexpr const char* encrypted_series_mark = "-key-";

std::vector<const BackupCopy*> first_of_each(const RetentionPeriod& period, const std::vector<BackupCopy>& copies) {
  std::set<std::string> seen;
  std::vector<const BackupCopy*> firsts;
  for (const BackupCopy& copy : copies)
    if (!copy.is_damaged && seen.insert(period.of(copy.note.at)).second) firsts.push_back(&copy);
  return firsts;
}

const BackupCopy* newest_intact(const std::vector<BackupCopy>& copies) {
  const auto found = std::find_if(copies.rbegin(), copies.rend(), [](const BackupCopy& copy) { return !copy.is_damaged; });
  return found == copies.rend() ? nullptr : &*found;
}

Damaged unverified_file(const fs::path& file) { return Damaged{file.string() + " failed verification. Replace that disk."}; }

bool is_on_disk(const fs::path& file, const RecoveryKey& key, const std::string& name, const std::string& content) try {
  ::posix_fadvise(OpenFile(file, O_RDONLY).number(), 0, 0, POSIX_FADV_DONTNEED);
  return key.decrypt(name, read_file(file)) == content;
} catch (const std::runtime_error&) {
  return false;
}

void write_verified(const fs::path& file, const RecoveryKey& key, const std::string& name, const std::string& content) {
  OpenFile(file, O_WRONLY | O_CREAT | O_EXCL).write(key.encrypt(name, content));
  sync_written_file(file);
  if (!is_on_disk(file, key, name, content)) throw unverified_file(file);
}

// chmod fails on the FAT file system of most USB disks, but mkdir ignores the mode there.
void make_backup_directory(const fs::path& directory) {
  if (::mkdir(directory.c_str(), 0700) == 0) return sync_directory(directory.parent_path());
  if (errno != EEXIST) throw std::system_error(errno, std::generic_category(), directory.string());
}

// Many network shares can neither lock a file nor open it again for writing. The kernel locks a directory by itself.
OpenFile lock_series(const fs::path& series) {
  OpenFile lock(series, O_RDONLY | O_DIRECTORY);
  if (!lock.try_lock())
    throw Unreachable("another backup to " + series.string() + " is in progress. Retry when it has finished.");
  return lock;
}

// The first of `first`, `first`-2 and so on that is `suitable`.
fs::path first_series_that(const fs::path& first, const std::function<bool(const fs::path&)>& suitable) {
  fs::path series = first;
  for (int attempt = 2; !suitable(series); ++attempt) series = first.string() + '-' + std::to_string(attempt);
  return series;
}

// Without its list, a half-removed copy is not mistaken for a damaged one.
void remove_copy(const BackupCopy& copy, std::error_code& error) {
  fs::remove(copy.directory() / SummedFiles::list_name, error);
  if (!error) fs::remove_all(copy.directory(), error);
}

// Replaces a plain series by an encrypted one with the same copies. It deletes nothing until all of that one was read back.
void encrypt_series(const DataDirectory& data, const fs::path& plain, const fs::path& encrypted, const RecoveryKey& key,
                    const std::function<void()>& progress) {
  const OpenFile lock = lock_series(plain);
  std::vector<fs::path> parts;
  for (const std::uint64_t number : copy_numbers_in(plain)) parts.push_back(BackupCopy{plain, number}.directory());
  parts.insert(parts.end(), {plain / backup_export_name, plain / backup_spare_name});
  std::erase_if(parts, [](const fs::path& part) { return !fs::exists(part); });
  if (!copies_of_series(plain).empty()) {
    StagedDirectory staged(encrypted);
    for (const fs::path& part : parts) {
      make_backup_directory(staged.path() / part.filename());
      for (const fs::directory_entry& file : fs::recursive_directory_iterator(part)) {
        const fs::path to = staged.path() / file.path().lexically_relative(plain);
        require_backup_room(data, staged.path());
        if (file.is_directory()) make_backup_directory(to);
        if (file.is_regular_file()) write_verified(to, key, file.path().lexically_relative(part), read_file(file));
        progress();
      }
    }
    staged.commit();
  }
  for (const fs::path& part : parts) fs::remove(part / SummedFiles::list_name);  // see remove_copy()
  for (const fs::path& part : parts) fs::remove_all(part);
  fs::remove(plain / unfinished_piece);
  if (fs::is_empty(plain)) fs::remove(plain);
}

// The first run of pieces that are each smaller than `bytes`, and together reach it.
std::span<const ExportPiece> pieces_to_merge(const std::vector<ExportPiece>& pieces, std::uint64_t bytes) {
  std::uint64_t total = 0;
  for (std::size_t first = 0, at = 0; at < pieces.size(); ++at) {
    const std::uint64_t size = fs::file_size(pieces[at].file);
    total = size < bytes ? total + size : 0;
    if (size >= bytes) first = at + 1;
    if (total >= bytes) return std::span(pieces).subspan(first, at + 1 - first);
  }
  return {};
}

class CopyWriter {
 public:
  CopyWriter(const DataDirectory& data, const std::function<void()>& progress)
      : data_(data),
        progress_(progress),
        key_(recovery_key_of(data)),
        cursors_(read_if_there(cursors_file(data))),
        journal_(open_whole_journal({data.path, {}}).journal) {}

  BackupReport write(const fs::path& folder, Time now) {
    const fs::path first = first_backup_series(data_, folder).string() + (key_.empty() ? "" : encrypted_series_mark + key_.id());
    const std::exception_ptr unencrypted = key_.empty() ? nullptr : encrypt_plain_series(folder, first);
    first_series_that(first, std::bind_front(&CopyWriter::open_series, this));
    copy_.note.folder = backup_folder_of(data_);
    copy_.note.at = Time{now.ns - now.ns % ns_per_s};
    const std::vector<BackupCopy> copies = copies_of_series(copy_.series, key_);
    for (const BackupCopy* monthly : first_of_each(retention_periods[0], copies))
      if (retention_periods[0].of(monthly->note.at) == retention_periods[0].of(now)) monthly_ = monthly->note;
    remove_unfinished();  // of an interrupted backup
    try {
      for (const Symbol shard : journal_->shards()) write_shard(shard);
      if (copy_.note.committed.empty()) throw NotFound("the journal is empty. Start tallyd first.");
      write_files();
    } catch (const std::exception&) {
      remove_unfinished();
      throw;
    }
    remove_expired_copies();
    if (unencrypted) std::rethrow_exception(unencrypted);
    return report_;
  }

 private:
  // Returns its failure, because an unreadable old file or a lack of room for a second series must not prevent a new copy.
  std::exception_ptr encrypt_plain_series(const fs::path& folder, const fs::path& first) const try {
    const auto is_free = [](const fs::path& series) { return !fs::exists(series); };
    for (const fs::path& series : own_backup_series(data_, folder))
      if (!series.filename().string().contains(encrypted_series_mark) && !needs_another_key(series, {}))
        encrypt_series(data_, series, first_series_that(first, is_free), key_, progress_);
    return nullptr;
  } catch (const std::exception&) {
    return std::current_exception();
  }

  // A copied or rolled-back data directory has the same node id as the original, but may lack entries that the series has.
  bool open_series(const fs::path& series) {
    make_backup_directory(series);
    make_backup_directory(series / backup_export_name);
    lock_ = lock_series(series);
    const std::vector<BackupCopy> copies = copies_of_series(series, key_);
    if (std::ranges::any_of(copies, &BackupCopy::is_locked)) return false;
    const BackupCopy* const newest = newest_intact(copies);
    copy_ = {series, copies.empty() ? 1 : copies.back().number + 1};
    previous_ = newest ? *newest : BackupCopy{series};
    std::map<Symbol, Offset> ends = previous_.note.committed;
    for (const Symbol shard : journal_->shards())
      if (const std::vector<ExportPiece> pieces = pieces_of(shard); !pieces.empty())
        ends[shard] = std::max(ends[shard], pieces.back().last);
    if (std::ranges::all_of(ends, [&](const auto& shard) { return shard.second <= journal_->committed(shard.first); }))
      return std::ranges::all_of(ends, [&](const auto& shard) { return continues_export(shard.first); });
    if (fs::exists(cluster_file(data_)))
      throw TryAgain("this node has not caught up with its cluster. Check `tally cluster status`.");
    return false;
  }

  // One of a shard's two exports.
  struct Export {
    Symbol shard;
    fs::path directory;
    const RecoveryKey& key;

    ExportPiece piece(Offset first, Offset last) const { return export_piece(directory, first, last, key); }
    std::vector<ExportPiece> pieces() const { return export_pieces_in(directory, key).needed; }
  };

  std::vector<ExportPiece> pieces_of(Symbol shard) const { return export_pieces_in(copy_.export_of(shard), key_).needed; }

  bool continues_export(Symbol shard) const {
    const std::vector<ExportPiece> pieces = pieces_of(shard);
    for (auto piece = pieces.rbegin(); piece != pieces.rend(); ++piece)
      if (const EntryPtr last = piece->entry(piece->last))
        return place_mark(*last) == place_mark(*journal_->read(shard, piece->last, 1).at(0));
    return true;
  }

  void write_shard(Symbol shard) {
    const Offset end = journal_->committed(shard);
    if (end == 0) return;
    write_export({shard, copy_.export_of(shard), key_}, end);
    const auto monthly_ends = monthly_ ? monthly_->committed : std::map<Symbol, Offset>{{shard, end}};
    make_backup_directory(copy_.spare_export_of(shard).parent_path());
    write_export({shard, copy_.spare_export_of(shard), key_}, monthly_ends.contains(shard) ? monthly_ends.at(shard) : 0);
    copy_.note.committed[shard] = end;
    report_.shards.push_back({shard, end});
  }

  void write_export(const Export& to, Offset end) {
    make_backup_directory(to.directory);
    remove_redundant_pieces(to);
    reread_some_pieces(to);
    Offset next = 1;
    for (const ExportPiece& piece : to.pieces()) {
      if (next < piece.first) repair(to, to.piece(next, piece.first - 1));
      next = piece.last + 1;
    }
    for (const std::uint64_t bytes : merged_piece_bytes) merge_pieces(to, bytes);
    export_range(to, next, end);
  }

  // Rereads the last piece, and a bounded share of the others from a random start, so that successive backups cover them all.
  void reread_some_pieces(const Export& to) {
    const std::vector<ExportPiece> pieces = to.pieces();
    const std::uint64_t start = replication::fresh_number() / 2;
    std::uint64_t bytes_left =
        iso_date(previous_.note.at) == iso_date(copy_.note.at) ? reread_bytes_otherwise : reread_bytes_daily;
    for (std::size_t i = 0; i < pieces.size(); ++i) {
      const ExportPiece& piece = pieces[(start + i) % pieces.size()];
      const std::uint64_t bytes = fs::file_size(piece.file);
      if (bytes > bytes_left && &piece != &pieces.back()) continue;
      bytes_left -= std::min(bytes, bytes_left);
      if (!piece.is_intact()) repair(to, piece);
    }
  }

  // The entries may need several pieces. The damaged one stays until they are all written.
  void repair(const Export& to, const ExportPiece& lost) {
    spdlog::warn("{} is damaged or missing, and is written again. Check that disk", lost.file.string());
    export_range(to, lost.first, lost.last);
    if (!lost.is_intact()) fs::remove(lost.file);
  }

  void merge_pieces(const Export& to, std::uint64_t bytes) {
    const std::vector<ExportPiece> pieces = to.pieces();
    const std::span<const ExportPiece> run = pieces_to_merge(pieces, bytes);
    if (run.empty()) return;
    std::string content;
    for (const ExportPiece& piece : run) {
      if (!piece.is_intact()) return repair(to, piece);
      content += piece.content();
    }
    write_piece(to.piece(run.front().first, run.back().last), content);
    remove_redundant_pieces(to);
  }

  static void remove_redundant_pieces(const Export& to) {
    for (const ExportPiece& piece : export_pieces_in(to.directory, to.key).redundant) fs::remove(piece.file);
  }

  void export_range(const Export& to, Offset first, Offset end) {
    while (first <= end) {
      const ExportedEntries exported = export_entries(*journal_, to.shard, first, end);
      write_piece(to.piece(first, exported.last), exported.frame);
      first = exported.last + 1;
    }
  }

  // A piece gets its name only after it was read back, because it then replaces those that it contains.
  void write_piece(const ExportPiece& piece, const std::string& content) {
    require_backup_room(data_, copy_.series);
    const FileReplacement replacement{copy_.series / unfinished_piece, piece.file};
    write_verified(replacement.staged, key_, piece.name(), content);
    try {
      replace_files({&replacement, 1});
    } catch (const fs::filesystem_error&) {  // some shares cannot rename over the damaged piece
      if (!fs::remove(piece.file)) throw;
      replace_files({&replacement, 1});
    }
    count_written(piece.file);
  }

  void write_files() {
    require_backup_room(data_, copy_.series);
    make_backup_directory(copy_.directory());
    std::string sums;
    const auto add = [&](const fs::path& name, const std::string& content) {
      write_file(name, content);
      sums += SummedFiles::line_of(name, content_hash(content));
    };
    if (cursors_) add(cursors_file(data_).lexically_relative(data_.path), *cursors_);
    for (const fs::path& file : files_beside_journal(data_, journal_->shards()))
      if (fs::exists(file)) add(file.lexically_relative(data_.path), content_to_back_up(data_, file, key_));
    add(BackupNote::file_name, backup_note_text(copy_.note));
    write_file(SummedFiles::list_name, sums);  // from now on, the copy exists
  }

  // An unchanged file is a hard link to the previous copy's, if the file system has those. A month's first copy has
  // files of its own.
  void write_file(const fs::path& name, const std::string& content) {
    fs::path file = copy_.directory();
    for (const fs::path& part : name.parent_path()) make_backup_directory(file /= part);
    file /= name.filename();
    const fs::path earlier = previous_.directory() / name;
    if (monthly_ && is_on_disk(earlier, key_, name, content) && ::link(earlier.c_str(), file.c_str()) == 0)
      return sync_directory(file.parent_path());
    write_private_file_atomically(file, key_.encrypt(name, content));
    if (!is_on_disk(file, key_, name, content)) throw unverified_file(file);
    count_written(file);
  }

  void count_written(const fs::path& file) {
    ++report_.files;
    report_.bytes += fs::file_size(file);
    progress_();
  }

  // It ignores errors, so that they do not hide the one that ended the backup.
  void remove_unfinished() const {
    std::error_code ignored;
    fs::remove(copy_.series / unfinished_piece, ignored);
    remove_copy(copy_, ignored);
  }

  void remove_expired_copies() const {
    const std::set<std::uint64_t> retained = retained_copies(copies_of_series(copy_.series, key_));
    if (!retained.contains(copy_.number)) throw unverified_file(copy_.directory());
    for (const std::uint64_t number : copy_numbers_in(copy_.series)) {
      std::error_code error;
      if (!retained.contains(number)) remove_copy({copy_.series, number}, error);
      if (error) throw std::system_error(error);
    }
  }

  const DataDirectory& data_;
  const std::function<void()>& progress_;
  const RecoveryKey key_;
  const std::optional<std::string> cursors_;  // read before the journal, so that no cursor is ahead of it
  const std::shared_ptr<const Journal> journal_;
  OpenFile lock_;
  BackupCopy previous_;                // the newest intact copy. If there is none, it has the number 0 and no files
  std::optional<BackupNote> monthly_;  // of this month's first copy, unless that is being written
  BackupCopy copy_;
  BackupReport report_;
};

}  // namespace

std::set<std::uint64_t> retained_copies(const std::vector<BackupCopy>& copies) {
  std::set<std::uint64_t> retained;
  if (const BackupCopy* newest = newest_intact(copies)) retained.insert(newest->number);
  for (const RetentionPeriod& period : retention_periods) {
    const auto firsts = first_of_each(period, copies);
    for (std::size_t i = firsts.size() - std::min(firsts.size(), period.kept); i < firsts.size(); ++i)
      retained.insert(firsts[i]->number);
  }
  return retained;
}

BackupReport write_backup_copy(const DataDirectory& data, const fs::path& folder, Time now,
                               const std::function<void()>& progress) {
  return CopyWriter(data, progress).write(folder, now);
}

BackupReport add_backup_copy(const DataDirectory& data, const fs::path& folder, Time now,
                             const std::function<void()>& progress) try {
  if (!data.has_journal()) throw NotFound("no journal in " + data.path.string() + ". Check --data.");
  require_backup_disk(data, folder);
  BackupReport report = write_backup_copy(data, folder, now, progress);
  write_backup_record(data, folder, {now, is_lost_with_machine(data, folder)});
  return report;
} catch (const std::system_error& error) {
  throw_backup_error(error, folder);
}

}  // namespace tally
