#include "persistence/verify.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <system_error>

#include "persistence/hash_chain.hpp"
#include "persistence/journal_directory.hpp"
#include "persistence/log_database.hpp"
#include "persistence/log_walk.hpp"
#include "persistence/replication/identity.hpp"
#include "persistence/replication/opened_shard.hpp"
#include "persistence/rocksdb_journal.hpp"
#include "persistence/watermark.hpp"
#include "persistence/wire.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;
using log_format::Link;
using log_format::ShardNumber;

constexpr std::size_t write_buffer_bytes = std::size_t{64} << 20;
constexpr int looks_max = 10;

// Follows the stored links while the entries go by.
class ChainCheck {
 public:
  ChainCheck(const LogRows& log, ShardNumber number, Symbol shard) : shard_(shard), builder_(Link{}) {
    const log_format::Key begin = log_format::chain_key(number, 0);
    const log_format::Key beyond = log_format::chain_key(number + 1, 0);
    try {
      log.scan(Family::side, log_format::view(begin), log_format::view(beyond), 0,
               [&](std::string_view key, std::string_view value) {
                 take(key, value);
                 return true;
               });
    } catch (const RowsUnreadable& unreadable) {
      damage(links_.empty() ? 1 : links_.back().last + 1, unreadable.what());
    }
  }

  void entry(Offset offset, std::string_view value) {
    if (next_ == links_.size()) return;
    builder_.add(wire::bytes_of(value), 1);
    const Link& stored = links_[next_];
    if (offset < stored.last) return;
    if (builder_.finish().digest != stored.digest) throw JournalDamaged(shard_, stored.first, "the hash chain breaks here");
    builder_ = LinkBuilder(stored);
    ++next_;
  }

  void finish(Offset end) {
    if (next_ < links_.size())
      throw JournalDamaged(shard_, end + 1, "the entry is missing, and the hash chain extends beyond it");
    if (damage_) throw *damage_;
  }

  std::size_t groups() const { return next_; }
  Link head() const { return next_ == 0 ? Link{} : links_[next_ - 1]; }

 private:
  void take(std::string_view key, std::string_view value) {
    if (damage_) return;
    const Offset from = links_.empty() ? 1 : links_.back().last + 1;
    const auto parsed = log_format::parse_key('c', key);
    const auto link = parsed ? log_format::parse_link(shard_, parsed->offset, value) : std::nullopt;
    if (!link) return damage(from, "the hash chain link is corrupt");
    if (link->first != from || link->last < from) return damage(from, "a hash chain link is missing");
    links_.push_back(*link);
  }
  void damage(Offset offset, const std::string& why) {
    if (!damage_) damage_.emplace(shard_, offset, why);
  }

  Symbol shard_;
  std::vector<Link> links_;
  std::optional<JournalDamaged> damage_;
  std::size_t next_ = 0;
  LinkBuilder builder_;
};

// Everything that opening asks of a shard, and more: every entry decodes, and every link of the hash chain is its entries'.
ShardReport check_shard(const LogRows& log, ShardNumber number, Symbol name, const replication::SecondRecords& records) {
  ShardReport report;
  report.name = name;
  try {
    ChainCheck chain(log, number, name);
    const auto note_chain = [&] {
      report.groups = chain.groups();
      report.chained = chain.head().last;
      report.head = chain.head().digest;
    };
    walk_entries(log, number, name, 1, [&](Offset offset, std::string_view value, auto) {
      report.events += log_format::read_entry_value(name, offset, value)->events.size();
      report.bytes += value.size();
      chain.entry(offset, value);
      report.end = offset;
      note_chain();
    });
    chain.finish(report.end);
    const replication::StoredReplica replica = replication::read_replica(log, number, name, report.end);
    const std::string loss = replication::loss_of(report.end, replica.saves, records);
    if (!loss.empty()) throw JournalDamaged(name, report.end + 1, loss);
  } catch (const JournalDamaged& damage) {
    report.first_bad = damage.offset;
    report.why = damage.cause;
    report.end = std::min(report.end, damage.offset - 1);
  }
  return report;
}

// The second records as they were before the log was opened: beside a running node both go on, and an older mark is never beyond
// a newer log.
class MarksBefore {
 public:
  explicit MarksBefore(const fs::path& directory)
      : acknowledged_(Watermark::read_all(directory / "watermark")), promised_(Watermark::read_all(directory / "promises")) {}

  replication::SecondRecords of(ShardNumber number) const { return {at(acknowledged_, number), at(promised_, number)}; }
  // The first number from `from` on of which something was acknowledged.
  std::optional<ShardNumber> next_used(ShardNumber from) const {
    for (; from < acknowledged_.size(); ++from)
      if (acknowledged_[from] > 0) return from;
    return std::nullopt;
  }

 private:
  static std::uint64_t at(const std::vector<std::uint64_t>& marks, ShardNumber number) {
    return number < marks.size() ? marks[number] : 0;
  }
  std::vector<std::uint64_t> acknowledged_, promised_;
};

void check_all(const fs::path& directory, LogDatabase::Mode mode, VerifyReport& report) {
  const MarksBefore marks(directory);
  const LogDatabase log(directory, mode, write_buffer_bytes);
  const auto names = read_directory(log);
  for (const auto& [number, name] : names) report.shards.push_back(check_shard(log, number, name, marks.of(number)));
  std::sort(report.shards.begin(), report.shards.end(),
            [](const ShardReport& a, const ShardReport& b) { return a.name < b.name; });
  check_directory(log, names);
  for (auto used = marks.next_used(0); used; used = marks.next_used(*used + 1))
    if (!names.contains(*used))
      throw JournalError("shard number " + std::to_string(*used) + " is missing, although its entries up to " +
                         std::to_string(marks.of(*used).acknowledged) + " were acknowledged");
}

VerifyReport look(const fs::path& directory, JournalOwner owner) {
  VerifyReport report;
  try {
    check_marker(directory);
    if (owner == JournalOwner::node) replication::require_identity(directory);
  } catch (const std::exception& error) {
    report.trouble = error.what();
    return report;
  }
  try {
    check_all(directory, LogDatabase::Mode::read, report);
    return report;
  } catch (const std::exception& error) {
    report.trouble = error.what();
  }
  // It does not open as it must. What can be read past the damage says where it begins.
  try {
    report.shards.clear();
    check_all(directory, LogDatabase::Mode::salvage, report);
  } catch (const std::exception&) {
  }
  return report;
}

// Who may not read a journal knows nothing of it. Beside a running node files and folders come and go meanwhile.
void require_readable(const fs::path& directory) {
  std::error_code error;
  for (fs::recursive_directory_iterator file(directory, error), end; !error && file != end; file.increment(error))
    if (::access(file->path().c_str(), R_OK) != 0 && errno == EACCES)
      throw std::system_error(EACCES, std::generic_category(), file->path().string() + " cannot be read");
  if (error == std::errc::permission_denied) throw std::system_error(error, directory.string() + " cannot be read");
}

std::string finding_of(const VerifyReport& report) {
  std::string finding = report.trouble;
  for (const ShardReport& shard : report.shards)
    if (shard.first_bad) finding += std::string("\n") + JournalDamaged(shard.name, *shard.first_bad, shard.why).what();
  return finding;
}

}  // namespace

bool VerifyReport::sound() const {
  return trouble.empty() &&
         std::none_of(shards.begin(), shards.end(), [](const ShardReport& shard) { return shard.first_bad.has_value(); });
}

// A log that is being written may be read across a flush or a compaction: files that its list names are gone by then. What is
// damaged stays so; what only went by does not look the same twice.
VerifyReport verify(const fs::path& directory, JournalOwner owner) {
  if (fs::is_directory(directory)) require_readable(directory);
  VerifyReport report = look(directory, owner);
  for (int again = 0; again < looks_max && !report.sound() && is_journal_held(directory); ++again) {
    const std::string before = finding_of(report);
    report = look(directory, owner);
    if (finding_of(report) == before) break;
  }
  return report;
}

}  // namespace tally
