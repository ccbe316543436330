// A replay cannot decide the inputs of older rules again, so it checks the state that they leave.
#include "actors/host/deterministic/verify.hpp"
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
  }
}
