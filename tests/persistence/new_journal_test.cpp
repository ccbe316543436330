// Creating or importing a journal is atomic, even if the import is refused or the process is killed.
#include <cstdlib>
#include <fstream>
#include <thread>

#include "persistence/atomic_file.hpp"
#include "persistence/export.hpp"
#include "persistence/new_journal.hpp"
#include "persistence/rocksdb_journal.hpp"
#include "persistence/staged_directory.hpp"
#include "persistence/verify.hpp"
#include "tests/support/catch.hpp"
#include "tests/persistence/child.hpp"
#include "tests/persistence/samples.hpp"

using namespace tally;
using samples::Child;
using samples::TemporaryDirectory;
namespace fs = std::filesystem;

namespace {

constexpr Offset entries = 3'000;
Symbol shard() { return Symbol("acct-1"); }
const char* setting(const char* name) { return std::getenv(name); }

void fill(Journal& journal) {
  for (const char* name : {"acct-1", "venue/sim"}) samples::append_up_to(journal, Symbol(name), entries, 3);
}

std::size_t files_in(const fs::path& directory) {
  return static_cast<std::size_t>(std::distance(fs::directory_iterator(directory), fs::directory_iterator()));
}

}  // namespace

TEST_CASE("child: makes a journal", "[.child]") {
  const char* directory = setting("TALLY_TEST_DIRECTORY");
  if (!directory) return;
  samples::report(0);
  make_journal(directory, [](Journal& journal) {
    samples::report(1);
    fill(journal);
  });
  samples::report(2);
}

TEST_CASE("A process that is killed while creating a journal leaves either a complete journal or none") {
  std::size_t complete_journals = 0, absent_journals = 0;
  for (int round = 0; round < 40; ++round) {
    const TemporaryDirectory data;
    const fs::path journal = data.path() / "journal";
    Child child("child: makes a journal", {{"TALLY_TEST_DIRECTORY", journal.string()}});
    child.wait_for_reports(static_cast<std::size_t>(1 + round % 3));
    std::this_thread::sleep_for(std::chrono::milliseconds(round % 3 == 2 ? 0 : round * 3));
    child.kill_hard();
    CAPTURE(round);
    if (!fs::exists(journal)) {
      ++absent_journals;
      // Leftover files do not block another attempt.
      make_journal(journal, [](Journal& again) { samples::append_up_to(again, shard(), 5); });
      CHECK(files_in(data.path()) == 1);
      CHECK(verify(journal).sound());
      continue;
    }
    ++complete_journals;
    const VerifyReport report = verify(journal);
    CHECK(report.sound());
    REQUIRE(report.shards.size() == 2);
    for (const ShardReport& one : report.shards) CHECK(one.end == entries);
  }
  CHECK(absent_journals > 0);
  CHECK(complete_journals > 0);
}

TEST_CASE("A refused import leaves no files behind and changes no existing ones") {
  const TemporaryDirectory place;
  const fs::path out = place.path() / "out", journal = place.path() / "data/journal";
  {
    RocksDbJournal source(place.path() / "source");
    fill(source);
    source.wait_committed(shard(), entries);
    source.wait_committed(Symbol("venue/sim"), entries);
    export_journal(source, out, Compression::none);
  }
  const fs::path file = out / "venue%2Fsim" / "entries.jsonl";
  const std::string good = read_file(file);
  write_file_atomically(file, good.substr(0, good.size() / 2));
  const auto import = [&] { make_journal(journal, [&](Journal& into) { import_journal(out, into); }); };
  CHECK_THROWS_AS(import(), JournalError);
  CHECK_FALSE(fs::exists(journal));
  CHECK(files_in(place.path() / "data") == 0);

  write_file_atomically(file, good);
  { const RocksDbJournal empty(journal); }  // the journal of a node that never had an input
  const std::string node = read_file(journal / "NODE");
  import();
  CHECK(read_file(journal / "NODE") == node);
  CHECK(verify(journal).shards.size() == 2);
  CHECK_THROWS_WITH(import(), ContainsSubstring("already has entries for shard acct-1"));
  CHECK(verify(journal).sound());
  CHECK(files_in(place.path() / "data") == 1);

  // An import never deletes unrecognized files, such as a journal that has lost its marker file.
  fs::remove(journal / "JOURNAL");
  const std::size_t files = files_in(journal);
  CHECK_THROWS_AS(import(), DirectoryTaken);
  CHECK(files_in(journal) == files);
}

TEST_CASE("A staged directory replaces another atomically, and has only one writer") {
  const TemporaryDirectory place;
  const fs::path name = place.path() / "out";
  const auto make = [&](const std::string& text, StagedDirectory::Terms terms = {}) {
    StagedDirectory staged(name.string() + "/", terms);  // shell completion adds the slash
    CHECK_THROWS_AS(StagedDirectory(name, {.replaces = true}), DirectoryTaken);
    write_file_atomically(staged.path() / "file", text);
    staged.commit();
  };
  make("one");
  CHECK_THROWS_AS(make("two"), DirectoryTaken);
  CHECK(read_file(name / "file") == "one");
  make("two", {.replaces = true});
  CHECK(read_file(name / "file") == "two");
  CHECK(files_in(place.path()) == 1);
  CHECK((fs::status(name).permissions() & fs::perms::others_all) == fs::perms::none);
}
