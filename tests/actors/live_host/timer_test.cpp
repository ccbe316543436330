// Deadlines of a live shard while the machine's clock is set.
#include <atomic>

#include "actors/host/live/node.hpp"
#include "actors/programs.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/eventually.hpp"

using namespace tally;

namespace {

std::atomic<std::int64_t> ahead_ns = 0;  // the machine's clock of what is right

ClockReadings readings() {
  ClockReadings read = read_clocks();
  read.realtime_ns += ahead_ns;
  return read;
}

}  // namespace

TEST_CASE("Deadlines come though the clock was a day ahead for a moment") {
  const Symbol shard("demo");
  const auto journal = std::make_shared<MemoryJournal>();
  Node node("one", journal, std::make_shared<TimeAuthority>(TimeAuthority::Mode::live, readings));
  ShardOptions options;
  options.shard = shard;
  options.program = &account_program();
  node.start_shard(options);
  AccountConfigured account;
  account.account = AccountId(shard);
  account.currency = "USD";
  const auto say = [&] { node.submit_for(shard, account, "test").get(); };

  ahead_ns = ns_per_day;
  say();
  ahead_ns = 0;
  say();
  account.reconcile_every_ms = 100;  // a deadline, and another one after it
  say();
  CHECK(eventually([&] {
    int reached = 0;
    for_each_entry(*journal, shard, 1, journal->end(shard),
                   [&](const Entry& entry) { reached += std::holds_alternative<DeadlineReached>(entry.events.front().body); });
    return reached >= 2;
  }));
}
