// The timing, retention and storage of automatic backups.
#include <fstream>
#include <thread>

#include "app/backup/backup_folder.hpp"
#include "app/backup/incremental_backup.hpp"
#include "app/service/automatic_backups.hpp"
#include "files/time_text.hpp"
#include "messages/hex.hpp"
#include "node/core/failure.hpp"
#include "node/storage/users/user_log.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/rocksdb_journal.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;
namespace fs = std::filesystem;

namespace {

Time backup_day(std::int64_t day) { return time_of_iso("2026-01-01T08:00:00Z") + day * 86'400 * ns_per_s; }

struct BackedUpJournal {
  BackedUpJournal() { fs::create_directories(folder); }

  void encrypt() { set_recovery_key(data, key = RecoveryKey::generate()); }
  void encrypt_or_not() {
    if (GENERATE(false, true)) encrypt();
  }

  void grow(const DataDirectory& directory, int count) {
    RocksDbOptions options;
    options.disk_reserve_bytes = 0;
    make_directory(directory);
    RocksDbJournal journal(directory.journal(), options);
    const Symbol shard("demo");
    for (int i = 0; i < count; ++i) {
      Entry entry;
      entry.offset = entry.correlation = journal.end(shard) + 1;
      entry.producer = "test-" + std::to_string(++written);
      entry.events.push_back({{}, 0, RequestReconciliation{}});
      journal.append(shard, entry);
    }
    journal.wait_committed(shard, journal.end(shard));
  }
  BackupReport back_up(const DataDirectory& directory, std::int64_t day = 0) const {
    return add_backup_copy(directory, folder, backup_day(day), [] {});
  }
  Offset restored_end(const std::string& copy = "") const {
    fs::remove_all(other.path);
    return restore_backup(folder, other, copy, key).shards.at(0).end;
  }
  BackupCopy newest() const { return chosen_copy(folder, "", key); }
  ExportPieces pieces() const { return export_pieces_in(newest().export_of(Symbol("demo")), key); }

  TemporaryDirectory root;
  DataDirectory data{root.path() / "data"}, other{root.path() / "other"};
  fs::path folder = root.path() / "disk";
  RecoveryKey key;
  int written = 0;
};

// A job whose program is a shell script.
struct ScriptedBackup {
  ScriptedBackup() {
    fs::create_directories(root.path() / "log");
    behave("true");
  }
  void behave(const std::string& script) const {
    write_file_atomically(root.path() / "tally", "#!/bin/sh\n" + script + '\n');
    fs::permissions(root.path() / "tally", fs::perms::owner_all);
  }
  bool starts_after(std::int64_t seconds, BackupNeed need = BackupNeed::none) {
    job.step(need, now = now + seconds * ns_per_s, steady);
    const bool started = job.is_running();
    for (; job.is_running(); job.step(BackupNeed::none, now, steady)) std::this_thread::sleep_for(std::chrono::milliseconds(2));
    return started;
  }

  TemporaryDirectory root;
  BackupJob job{{root.path()}, "/disk", root.path() / "tally"};
  Time now = backup_day(0);
  BackupJob::Clock::time_point steady{};  // stands still, as during sleep
};

}  // namespace

TEST_CASE_METHOD(ScriptedBackup, "A backup follows a start, a payment, a trade, a request and a new day") {
  CHECK(starts_after(0));
  CHECK_FALSE(starts_after(3'600, backup_need_of(RequestReconciliation{})));
  CHECK(starts_after(0, backup_need_of(DepositFunds{})));
  CHECK_FALSE(starts_after(9, backup_need_of(TransferUpdated{})));
  CHECK(starts_after(1));
  CHECK_FALSE(starts_after(899, backup_need_of(OrderFilled{})));
  CHECK(starts_after(1));
  CHECK(starts_after(0, BackupNeed::request));
  CHECK(starts_after(86'400));
  steady += std::chrono::minutes(1);
  CHECK(starts_after(-3'600, BackupNeed::payment));
}

TEST_CASE_METHOD(ScriptedBackup, "A repeated failure or a hung disk is reported until a backup succeeds") {
  behave("echo 'tally: unplugged' >&2; exit 5");
  CHECK(starts_after(0));
  CHECK(job.record().failure.empty());
  CHECK(starts_after(30));
  CHECK(BackupJob({root.path()}, "/disk", "").record().failure == "unplugged");
  behave("true");
  CHECK(starts_after(30));
  CHECK(job.record().failure.empty());
  behave("exec sleep 60");
  job.step(BackupNeed::payment, backup_day(1), steady);
  job.step(BackupNeed::none, backup_day(2), steady);
  CHECK(job.record().failure.empty());
  job.step(BackupNeed::none, backup_day(2), steady + std::chrono::minutes(3));
  CHECK(job.record().failure.find("does not respond") != std::string::npos);
}

TEST_CASE("Seven daily and twelve monthly copies are kept, and a wrong date displaces only one of each") {
  std::vector<BackupCopy> copies;
  const auto add = [&](std::int64_t day) {
    copies.push_back({.number = copies.empty() ? 1 : copies.back().number + 1, .note = {backup_day(day)}});
    std::erase_if(copies, [kept = retained_copies(copies)](const BackupCopy& copy) { return !kept.contains(copy.number); });
  };
  for (int half_day = 0; half_day < 2 * 500; ++half_day) add(half_day / 2);
  CHECK(copies.size() == 12 + 7 + 1);
  CHECK(iso_date(copies.front().note.at) == "2026-06-01");
  add(GENERATE(-9'000, 9'000));
  add(499);
  CHECK(copies.size() == 11 + 6 + 2);
  CHECK(copies.back().note.at == backup_day(499));
}

TEST_CASE_METHOD(BackedUpJournal, "A copy writes only the recent changes, and every retained copy restores") {
  grow(data, 3'000);
  write_file_atomically(data.path / "broker-terms.yaml", std::string(100'000, '#'));
  const std::uint64_t first = back_up(data, 25).bytes - 100'000;
  const fs::path series = backup_series_in(folder).at(0);
  const fs::path foreign[] = {series / "notes", series / "export/demo/1-2.jsonl.zst", series / "export/demo/notes"};
  for (const fs::path& file : foreign) write_file_atomically(file, "not ours");
  for (const int day : {25, 25, 26, 26, 31, 31}) {
    grow(data, 5);
    const bool begins_month = day == 31 && chosen_copy(folder, "").note.at < backup_day(31);  // which links no file
    CHECK(back_up(data, day).bytes - (begins_month ? 100'000 : 0) < first / 10);
  }
  std::vector<Offset> ends;
  for (const BackupCopy& copy : copies_of_series(series)) ends.push_back(restored_end(copy.name()));
  CHECK(ends == std::vector<Offset>{3'000, 3'015, 3'025, 3'030});
  CHECK(copy_numbers_in(series).size() == ends.size());
  for (const fs::path& file : foreign) CHECK(fs::exists(file));
  CHECK(fs::file_size(other.path / "broker-terms.yaml") == 100'000);
  CHECK_THROWS_AS(restored_end("typo"), NotFound);
  CHECK(chosen_copy(series / "00000001", "").number == 1);
}

TEST_CASE_METHOD(BackedUpJournal, "Small pieces are merged, and a copy that ends inside a merged piece restores") {
  encrypt_or_not();
  grow(data, 5);
  back_up(data);
  const std::string oldest = newest().name();
  const ExportPiece small = pieces().needed.at(0);
  const std::string content = read_file(small.file);
  for (int copy = 0; copy < 20 && fs::exists(small.file); ++copy) {
    grow(data, 500);
    back_up(data);
  }
  REQUIRE(pieces().needed.size() == 2);
  write_file_atomically(small.file, content);  // as after a crash during the merge
  CHECK(restored_end(oldest) == 5);
  CHECK(restored_end() == static_cast<Offset>(written));
  back_up(data);
  CHECK_FALSE(fs::exists(small.file));
}

TEST_CASE_METHOD(BackedUpJournal, "A damaged copy is refused, and the next backup repairs it") {
  const std::size_t at = GENERATE(1U, 2U, 3U);
  if (at > 1) encrypt();
  for (const int day : {0, 1, 2}) {
    grow(data, 5);
    back_up(data, day);
  }
  const BackupCopy copy = newest();
  const fs::path file = at == 3 ? copy.directory() / "backup.json" : pieces().needed.at(at).file;
  SECTION("It is changed") { write_file_atomically(file, read_file(file).replace(20, 2, "??")); }
  SECTION("It is truncated") { fs::resize_file(file, fs::file_size(file) - 1); }
  SECTION("It is empty") { fs::resize_file(file, 0); }
  SECTION("It is missing") { fs::remove(file); }
  write_file_atomically(copy.series / "new.zst", "left by a crash");
  fs::create_directories(copy.series / "00000004");
  write_file_atomically(copy.series / "00000004/backup.json.new", "left by a crash");
  const std::string spared = copies_of_series(copy.series, key).at(at == 1 ? 0 : 1).name();
  CHECK_THROWS_WITH(restored_end(), ContainsSubstring("Try --copy " + spared));
  CHECK_FALSE(fs::exists(other.path));
  CHECK(restored_end(spared) == (at == 1 ? 5 : 10));
  back_up(data, 2);
  CHECK(restored_end() == 15);
}

TEST_CASE_METHOD(BackedUpJournal, "One damaged file spoils at most one monthly copy, and the check finds every spoiled copy") {
  encrypt_or_not();
  grow(data, 5);
  write_file_atomically(data.path / "broker-terms.yaml", std::string(100, '#'));
  for (const int day : {0, 31, 32}) {
    back_up(data, day);
    grow(data, 5);
  }
  const fs::path series = backup_series_in(folder).at(0);
  const auto restores = [&](const BackupCopy& copy) {
    try {
      return restored_end(copy.name()) == copy.note.committed.at(Symbol("demo"));
    } catch (const Failure&) {
      return false;
    }
  };
  for (const fs::directory_entry& file : fs::recursive_directory_iterator(series)) {
    if (!file.is_regular_file() || file.file_size() == 0) continue;
    CAPTURE(file.path());
    const auto flip_bit = [&] {  // in place, so that it reaches every hard link
      std::string content = read_file(file.path());
      content[content.size() / 2] ^= 1;
      std::ofstream(file.path(), std::ios::in | std::ios::binary) << content;
    };
    flip_bit();
    int monthly_spoiled = 0;
    for (const BackupCopy& copy : copies_of_series(series, key)) {
      const bool is_valid = !copy.is_damaged && restores(copy);
      CHECK(CopyCheck().can_restore(copy) == is_valid);
      monthly_spoiled += !is_valid && copy.number <= 2 ? 1 : 0;
    }
    CHECK(monthly_spoiled <= (file.path().extension() == ".zst" ? 0 : 1));
    flip_bit();
  }
}

TEST_CASE_METHOD(BackedUpJournal, "The next backup writes a missing spare export") {
  grow(data, 5);
  back_up(data);
  const BackupCopy monthly = chosen_copy(folder, "");
  fs::remove_all(monthly.spare_export_of(Symbol("demo")).parent_path());
  grow(data, 5);
  back_up(data, 1);
  fs::remove(pieces().needed.at(0).file);
  CHECK(restored_end() == 10);
}

TEST_CASE_METHOD(BackedUpJournal, "A restored or rolled-back node never replaces better copies") {
  grow(data, 5);
  back_up(data);
  if (GENERATE(true, false))
    restored_end();
  else
    fs::copy(data.path, other.path, fs::copy_options::recursive);
  grow(data, 2);
  back_up(data);
  const std::string better = chosen_copy(folder, "").name();
  grow(other, 9);
  back_up(other, 1);
  CHECK_THROWS_AS(restored_end(), BadRequest);
  CHECK(restored_end(better) == 7);
}

TEST_CASE_METHOD(BackedUpJournal, "The copies of a node that continues the newest copy become the default") {
  grow(data, 5);
  back_up(data);
  restored_end();
  grow(other, 1);
  back_up(other, -1);
  CHECK(restored_end() == 6);
}

TEST_CASE("A recovery key is read in any letter case and spacing, and a mistyped one is refused") {
  const RecoveryKey key("0123-4567-89AB-CDEF-0123-4567-89AB-CDEF-D5AD");
  CHECK(RecoveryKey(" 0123 4567 89ab cdef 0123456789abcdefd5ad\r\n") == key);
  CHECK(RecoveryKey::generate() != RecoveryKey::generate());
  for (std::size_t at = 0; at < key.text().size(); ++at) CHECK_THROWS_AS(RecoveryKey(key.text().replace(at, 1, "G")), BadRequest);
  CHECK_THROWS_AS(RecoveryKey(""), BadRequest);
}

TEST_CASE("A file in the documented format decrypts, but not under another name or after any change") {
  const RecoveryKey key("0123-4567-89AB-CDEF-0123-4567-89AB-CDEF-D5AD");
  const auto bytes = *from_hex("070707070707070707070707fd96ec48f9f5564ec0ede70be1b9c3dbcde79c6bad");  // from Node.js
  const std::string stored =
      "tallystick-encrypted 1 ad499940" + std::string(reinterpret_cast<const char*>(bytes.data()), bytes.size());
  CHECK(key.decrypt("profile.yaml", stored) == "books");
  CHECK(key.encrypt("profile.yaml", "books") != key.encrypt("profile.yaml", "books"));
  CHECK_THROWS_AS(key.decrypt("cursors.json", stored), Damaged);
  for (std::size_t at = 0; at < stored.size(); ++at) {
    CHECK_THROWS_AS(key.decrypt("profile.yaml", stored.substr(0, at)), Damaged);
    CHECK_THROWS_AS(key.decrypt("profile.yaml", std::string(stored).replace(at, 1, 1, static_cast<char>(stored[at] ^ 1))),
                    Damaged);
  }
}

TEST_CASE_METHOD(BackedUpJournal, "A new key encrypts the earlier copies too, and nothing plain is written at any moment") {
  set_backup_folder(data, folder);
  for (const int day : {0, 31}) {
    grow(data, 5);
    back_up(data, day);
  }
  const fs::path plain = newest().series;
  const auto check_files = [&] {
    for (const fs::directory_entry& file : fs::recursive_directory_iterator(folder))
      if (file.is_regular_file() && !is_within_folder(file, plain)) CHECK(recovery_key_id_in(read_file(file)) == key.id());
  };
  encrypt();
  grow(data, 5);
  CHECK_THROWS_AS(add_backup_copy(data, folder, backup_day(32), [] { throw TryAgain("unplugged"); }), TryAgain);
  CHECK(restored_end() == 10);
  add_backup_copy(data, folder, backup_day(32), check_files);
  CHECK_FALSE(fs::exists(plain));
  std::vector<Offset> ends;
  for (const fs::path& series : backup_series_in(folder))
    for (const BackupCopy& copy : copies_of_series(series, key)) ends.push_back(restored_end(copy.name()));
  std::ranges::sort(ends);
  CHECK(ends == std::vector<Offset>{5, 10, 15});
  CHECK(recovery_key_of(other) == key);
  CHECK(backup_folder_of(other) == folder);
}

TEST_CASE_METHOD(BackedUpJournal, "New entries are backed up although the earlier copies cannot be encrypted") {
  grow(data, 5);
  back_up(data);
  encrypt();
  grow(data, 5);
  const std::function<void()> fail_once = [has_failed = false]() mutable {
    if (!std::exchange(has_failed, true)) throw TryAgain("unreadable");
  };
  CHECK_THROWS_AS(add_backup_copy(data, folder, backup_day(1), fail_once), TryAgain);
  CHECK(restored_end() == 10);
}

TEST_CASE_METHOD(BackedUpJournal, "An old key never restores older books in silence, and a damaged key makes no plain copy") {
  encrypt();
  grow(data, 5);
  back_up(data);
  const std::string older = newest().name();
  set_recovery_key(data, RecoveryKey::generate());
  grow(data, 5);
  back_up(data);
  CHECK_THROWS_WITH(restored_end(), ContainsSubstring("NEEDS ITS RECOVERY KEY"));
  CHECK(restored_end(older) == 5);
  write_file_atomically(recovery_key_file(data), "");
  CHECK_THROWS_AS(back_up(data), Damaged);
}

TEST_CASE_METHOD(BackedUpJournal,
                 "Only an encrypted backup restores the keys of second factors, whether it is automatic or full") {
  encrypt_or_not();
  grow(data, 5);
  UserRecord enrolment;
  enrolment.event = AuditEvent::second_factor_enabled;
  enrolment.extension.second_factor = SecondFactorSecrets{"THE-TOTP-KEY"};
  UserLog(data).append(backup_day(0), [&](const UserLog::Contents&) { return std::vector{enrolment}; });
  if (GENERATE(true, false))
    back_up(data);
  else
    make_backup(data, folder);
  CHECK(restored_end() == 5);
  CHECK(UserLog(other).read()->records.at(0)->extension.second_factor->totp_key == (key.empty() ? "" : "THE-TOTP-KEY"));
}
