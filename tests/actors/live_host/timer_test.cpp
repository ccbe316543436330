// Tests of a live shard's deadlines when the system clock is changed.
#include <atomic>

#include "actors/host/live/node.hpp"
#include "actors/programs.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/eventually.hpp"

using namespace tally;

namespace {

std::atomic<std::int64_t> ahead_ns = 0;  // how far the system clock is ahead of the true time

ClockReadings readings() {
  ClockReadings read = read_clocks();
  read.realtime_ns += ahead_ns;
  return read;
}

}  // namespace

TEST_CASE("Deadlines still fire after the clock was briefly a day ahead") {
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
  const auto submit_account = [&] { node.submit_for(shard, account, "test").get(); };

  ahead_ns = ns_per_day;
  submit_account();
  ahead_ns = 0;
  submit_account();
  account.reconcile_every_ms = 100;  // causes a recurring deadline
  submit_account();
  CHECK(eventually([&] {
    int reached = 0;
    for_each_entry(*journal, shard, 1, journal->end(shard),
                   [&](const Entry& entry) { reached += std::holds_alternative<DeadlineReached>(entry.events.front().body); });
    return reached >= 2;
  }));
}
