// A replay cannot decide the inputs of older rules again, so it checks their hashes and the state that they leave.
#include <rocksdb/db.h>

#include "actors/host/deterministic/verify.hpp"
#include "persistence/log_database.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/system/old_journals/old_journals.hpp"

using namespace tally;

namespace {

ReplayReport replay_of(const test::OldJournal& old) {
  MemoryJournal journal;
  journal.append(old.shard, 1, old.entries);
  return verify_replay(old.program(), journal, old.shard, old.entries.size());
}

bool allocates_fill(const EntryPtr& entry) {
  return std::ranges::any_of(entry->events, [](const Event& event) { return std::holds_alternative<FillSplit>(event.body); });
}

}  // namespace

TEST_CASE("A replay applies the inputs of older rules, and reports an invariant that they break") {
  for (test::OldJournal& old : test::old_journals()) {
    if (old.release != "3434294" || old.name != "books demo") continue;
    const ReplayReport report = replay_of(old);
    CHECK(report.inputs == 0);
    CHECK(report.folded > 0);
    CHECK(report.broken.empty());

    old.entries.erase(std::ranges::find_if(old.entries, allocates_fill), old.entries.end());
    CHECK(replay_of(old).broken.empty());  // a crash before the allocation, which the next start completes

    Entry start = *old.entries.front();
    start.offset = start.correlation = old.entries.size() + 1;
    old.entries.push_back(std::make_shared<Entry>(start));
    const std::vector<ReplayFinding> broken = replay_of(old).broken;
    REQUIRE_FALSE(broken.empty());
    CHECK(broken.front().invariant == "each fill is allocated at once, or becomes a drift");

    Entry finding = start;  // as a node records it after its start
    finding.offset = finding.correlation = old.entries.size() + 1;
    finding.events.front().body = InvariantBroken{broken.front().invariant, {broken.front().entity}, start.at};
    old.entries.push_back(std::make_shared<Entry>(finding));
    CHECK(replay_of(old).broken.size() == broken.size() - 1);
  }
}

TEST_CASE("The command replay fails if the hash chain of older inputs is broken") {
  const auto archive = std::filesystem::path(TALLY_SOURCE_DIR) / "../shared/released/3434294/books.tar.xz";
  if (!std::filesystem::exists(archive)) return skip_test("needs ../shared/released");
  const TemporaryDirectory directory;
  const std::filesystem::path journal = test::unpacked_journal(archive, directory.path(), "books");
  const auto replay = [&] {
    const std::string command = "'" TALLY_BINARY_DIR "/tally' replay --verify --data '" + journal.parent_path().string() + '\'';
    return WEXITSTATUS(std::system(command.c_str()));
  };
  CHECK(replay() == 0);
  {
    const LogDatabase log(journal, LogDatabase::Mode::write, 1 << 20);
    const std::unique_ptr<rocksdb::Iterator> link(log.db().NewIterator({}, log.handle(Family::side)));
    link->Seek(log_format::view(log_format::chain_key(0, 0)));
    REQUIRE(link->Valid());
    // The row's own checksum stays valid, so the journal still opens.
    const Symbol shard("venue/paper");
    const auto key = log_format::parse_key('c', link->key().ToStringView());
    auto forged = log_format::parse_link(shard, key ? key->offset : 0, link->value().ToStringView()).value_or(log_format::Link{});
    REQUIRE(forged.last > 0);
    forged.digest = {};
    REQUIRE(log.db().Put({}, log.handle(Family::side), link->key(), log_format::link_value(shard, forged)).ok());
  }
  CHECK(replay() == 6);
}
