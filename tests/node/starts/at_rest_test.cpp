// Tests of journal data at rest: read-only access, verification on the first open, and a running node's background check.
#include <grp.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <fstream>
#include <future>
#include <thread>

#include "node/storage/journal_scrubber.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/read_only_journal.hpp"
#include "persistence/journal_opening.hpp"
#include "persistence/rocksdb_journal.hpp"
#include "persistence/verify.hpp"
#include "tests/support/catch.hpp"
#include "tests/persistence/samples.hpp"
#include "tests/support/skip.hpp"

using namespace tally;
using samples::entry_at;
using samples::stored;
using samples::TemporaryDirectory;
namespace fs = std::filesystem;

namespace {

const Symbol shard("acct-1");
constexpr Offset many = 60'000;

RocksDbOptions small() {
  RocksDbOptions options;
  options.write_buffer_bytes = 512 << 10;
  options.disk_reserve_bytes = 0;
  return options;
}

// Writes a journal whose entries are all in RocksDB table files. By default it is so long that reopening skips the verified part.
void make(const fs::path& directory, Offset entries = many) {
  {
    RocksDbJournal journal(directory, small());
    while (journal.end(shard) < entries) {
      std::vector<EntryPtr> some;
      for (Offset next = journal.end(shard) + 1; some.size() < 500; ++next) some.push_back(samples::shared_entry_at(shard, next));
      journal.append(shard, some.front()->offset, some);
    }
  }
  RocksDbJournal(directory, small());
}

bool reads_every_entry(const Journal& journal, Offset entries = many) {
  Offset next = 1;
  bool equal = true;
  for_each_entry(journal, shard, 1, journal.end(shard),
                 [&](const Entry& entry) { equal = equal && stored(entry) == stored(entry_at(shard, next++)); });
  return equal && next == entries + 1;
}

// The oldest of the large table files, which hold the entries. Their names count up.
fs::path oldest_table(const fs::path& directory) {
  fs::path oldest;
  for (const auto& file : fs::directory_iterator(directory / "data"))
    if (file.path().extension() == ".sst" && file.file_size() > 50'000 && (oldest.empty() || file.path() < oldest))
      oldest = file.path();
  return oldest;
}

// Corrupts the middle of a file. The first entry, which identifies the journal, and the newest entries are read on every open.
void flip_a_bit(const fs::path& file) {
  std::string bytes = read_file(file);
  bytes[bytes.size() / 2] ^= 4;
  std::ofstream(file, std::ios::binary) << bytes;
}

// Returns the owner and permissions of every file and folder.
std::map<std::string, std::string> rights_in(const fs::path& directory) {
  std::map<std::string, std::string> rights;
  for (const auto& entry : fs::recursive_directory_iterator(directory)) {
    struct stat facts {};
    REQUIRE(::stat(entry.path().c_str(), &facts) == 0);
    rights[entry.path().string()] = std::to_string(facts.st_uid) + ' ' + std::to_string(facts.st_mode);
  }
  return rights;
}

void set_owner_and_mode(const fs::path& directory, uid_t user, fs::perms of_folders) {
  for (const auto& entry : fs::recursive_directory_iterator(directory)) {
    REQUIRE(::lchown(entry.path().c_str(), user, user) == 0);
    fs::permissions(entry.path(), entry.is_directory() ? of_folders : fs::perms(0644));
  }
  REQUIRE(::chown(directory.c_str(), user, user) == 0);
  fs::permissions(directory, of_folders);
}

}  // namespace

TEST_CASE("A closed journal allows any number of readers, but none while a writer has it open") {
  const TemporaryDirectory directory;
  make(directory.path());
  {
    const ReadOnlyJournal one(directory.path()), other(directory.path());
    CHECK(reads_every_entry(one));
    CHECK(reads_every_entry(other));
    CHECK(one.shards() == std::vector{shard});
    CHECK(one.committed(shard) == many);
    CHECK(one.read(shard, many, 5).size() == 1);
    CHECK(one.read(shard, many + 1, 5).empty());
    CHECK(is_journal_held(directory.path()));
    CHECK_THROWS_AS(RocksDbJournal(directory.path(), small()), JournalLocked);
  }
  RocksDbJournal writing(directory.path(), small());
  CHECK_THROWS_AS(ReadOnlyJournal(directory.path()), JournalLocked);
  CHECK_THROWS_AS(ReadOnlyJournal(directory.path()), JournalLocked);  // the first refusal did not release the writer's lock
}

TEST_CASE("Damage to old entries is detected by verify, by a running node and by any read of them") {
  const samples::QuietLog quiet;
  const TemporaryDirectory directory;
  make(directory.path());
  flip_a_bit(oldest_table(directory.path()));

  const VerifyReport report = verify(directory.path());
  REQUIRE_FALSE(report.sound());
  const Offset bad = report.shards.at(0).first_bad.value();
  CHECK(bad > 1);
  CHECK(bad < many);

  {
    const auto journal = std::make_shared<RocksDbJournal>(directory.path(), small());  // opens, because it was verified earlier
    CHECK(journal->end(shard) == many);
    CHECK_THROWS_AS(reads_every_entry(*journal), JournalDamaged);

    std::promise<Offset> reported;
    int times = 0;
    JournalScrubber::Pace pace;
    pace.before_first = pace.between = std::chrono::milliseconds(1);
    pace.rest = 0;
    const JournalScrubber check(
        journal,
        [&](const JournalDamaged& damage) {
          if (++times == 1) reported.set_value(damage.offset);
        },
        pace);
    auto found = reported.get_future();
    REQUIRE(found.wait_for(std::chrono::seconds(60)) == std::future_status::ready);
    CHECK(found.get() == bad);
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
    CHECK(times == 1);
    const auto metrics = check.metrics();
    CHECK(metrics.at(1).name == "tally_log_damaged");
    CHECK(metrics.at(1).samples.at(0).value == 1);
  }
  fs::remove_all(directory.path() / "cache");  // removes the record of the earlier verification
  CHECK_THROWS_AS(RocksDbJournal(directory.path(), small()), JournalDamaged);
  CHECK_THROWS_AS(ReadOnlyJournal(directory.path()), JournalDamaged);
}

TEST_CASE("The background check of an intact log reaches the end and starts again") {
  const TemporaryDirectory directory;
  make(directory.path(), 5'000);
  const auto journal = std::make_shared<RocksDbJournal>(directory.path(), small());
  JournalScrubber::Pace pace;
  pace.before_first = std::chrono::milliseconds(1);
  pace.rest = 0;
  const JournalScrubber check(
      journal, [](const JournalDamaged& damage) { FAIL(damage.what()); }, pace);
  const auto checked = [&] {
    const auto metrics = check.metrics();
    return metrics.at(0).samples.empty() ? 0 : metrics.at(0).samples.at(0).value;
  };
  for (int wait = 0; wait < 3'000 && checked() < 5'000; ++wait) std::this_thread::sleep_for(std::chrono::milliseconds(10));
  CHECK(checked() == 5'000);
  CHECK(check.metrics().at(1).samples.at(0).value == 0);
}

TEST_CASE("Every open reads the end of the log, so missing entries are always detected") {
  const samples::QuietLog quiet;
  const TemporaryDirectory older, directory;
  make(older.path());
  fs::copy(older.path(), directory.path(), fs::copy_options::recursive | fs::copy_options::overwrite_existing);
  {
    RocksDbJournal journal(directory.path(), small());
    samples::append_up_to(journal, shard, many + 10);
  }
  fs::remove_all(directory.path() / "data");  // an older log, with the current marks and cache
  fs::copy(older.path() / "data", directory.path() / "data", fs::copy_options::recursive);
  CHECK_THROWS_AS(RocksDbJournal(directory.path(), small()), JournalDamaged);
  CHECK_THROWS_AS(ReadOnlyJournal(directory.path()), JournalDamaged);
}

TEST_CASE("Read permission is enough to read a journal, and a read by root changes no ownership or permissions") {
  if (::geteuid() != 0) {
    skip_test("needs root");
    return;
  }
  constexpr uid_t owner = 54'321, other_user = 12'345;
  const TemporaryDirectory directory;
  const fs::path journal = directory.path() / "journal";
  make(journal);
  fs::remove_all(journal / "cache");  // so that a reader writes new cache files
  fs::create_directory(journal / "cache");
  fs::permissions(directory.path(), fs::perms(0755));
  set_owner_and_mode(journal, owner, fs::perms(0755));
  const auto before = rights_in(journal);

  const pid_t somebody_else = ::fork();
  if (somebody_else == 0) {
    int code = 1;
    if (::setgroups(0, nullptr) == 0 && ::setgid(other_user) == 0 && ::setuid(other_user) == 0) try {
        code = reads_every_entry(ReadOnlyJournal(journal)) ? 0 : 2;
      } catch (...) {
        code = 3;
      }
    ::_exit(code);
  }
  int ended = 0;
  REQUIRE(::waitpid(somebody_else, &ended, 0) == somebody_else);
  CHECK(WIFEXITED(ended));
  CHECK(WEXITSTATUS(ended) == 0);
  CHECK(rights_in(journal) == before);

  CHECK(reads_every_entry(ReadOnlyJournal(journal)));
  const auto after = rights_in(journal);
  for (const auto& [path, rights] : before) CHECK(after.at(path) == rights);
  CHECK(after.size() > before.size());  // the new cache files
  for (const auto& [path, rights] : after) CHECK(rights.starts_with(std::to_string(owner) + ' '));
}
