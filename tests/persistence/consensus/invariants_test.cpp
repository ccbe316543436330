// The Raft core's assertions, and the commit index that it restores from disk.
#include "messages/assert.hpp"
#include "tests/support/catch.hpp"
#include "tests/persistence/consensus/cluster.hpp"

using namespace tally;
using namespace tally::consensus;

namespace {

Payload one_byte() { return std::make_shared<const std::vector<std::byte>>(1); }

// Node 1 of three voters, with entries 2 and 3 from term 1.
Stored follower_disk() {
  Stored stored;
  stored.base = founding(1, {{1, Duty::voter}, {2, Duty::voter}, {3, Duty::voter}});
  stored.hard_state.generation = 1;
  stored.hard_state.term = 1;
  Log log(stored.base, {});
  for (int i = 0; i < 2; ++i) stored.entries.push_back(log.append(1, EntryKind::command, one_byte()));
  return stored;
}

// Node 2, as the leader of term 2, replaces entry 3.
Output after_conflicting_append(Index saved_commit) {
  const Stored stored = follower_disk();
  Log leader(stored.base, {stored.entries.front()});
  Core core(quick(1), stored, 0);
  core.restore_commit(saved_commit);
  CHECK(core.known_commit() == saved_commit);
  const LogEntry entry = leader.append(2, EntryKind::command, one_byte());
  core.step({1, 2, 2, 1, Append{2, 1, leader.chain_at(2), {entry}, 2}});
  return core.take_output();
}

}  // namespace

TEST_CASE("A restarted follower truncates an uncommitted entry, but stops rather than truncate a committed one") {
  CHECK(after_conflicting_append(2).persist.value().truncate_from == Index{3});
  const Output refused = after_conflicting_append(3);
  CHECK(refused.diverged);
  CHECK_FALSE(refused.persist);
}

TEST_CASE("A core whose log is ahead of its term fails an assertion before it writes or sends anything") {
  Stored stored = follower_disk();
  CHECK_NOTHROW(Core(quick(1), stored, 0).take_output());
  stored.hard_state.term = 0;
  CHECK_THROWS_AS(Core(quick(1), stored, 0).take_output(), LawBroken);
}
