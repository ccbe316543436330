// The cost of snapshots stays in proportion to the work between them.
#include <set>

#include "actors/host/live/node.hpp"
#include "actors/host/shard/replayer.hpp"
#include "tests/catch.hpp"
#include "tests/shard/histories.hpp"

using namespace tally;

TEST_CASE("A shard with thousands of entities takes snapshots less often, but still takes them") {
  const Symbol account("account-1");
  const auto journal = std::make_shared<MemoryJournal>();
  Node node("n1", journal, std::make_shared<TimeAuthority>(TimeAuthority::Mode::backtest));
  ShardOptions options;
  options.shard = account;
  options.program = &slice::program();
  options.snapshot_every = 128;
  node.start_shard(options);

  // Sends signals for the products from `first` on, which creates two entities each. Returns the number of snapshots seen.
  const auto snapshots_during = [&](int first, int count) {
    std::set<Offset> offsets;
    for (int number = first; number < first + count; ++number) {
      SendSignal signal;
      signal.key = IdempotencyKey("k" + std::to_string(number));
      signal.source = SignalSourceId("trend");
      signal.product = ProductId("P" + std::to_string(number));
      signal.direction = {1};
      node.submit(account, {signal}, "test", nullptr);
      if (number % 25 != 0) continue;
      node.settle();
      if (const auto row = journal->snapshot(account, core_row(account))) offsets.insert(row->offset);
    }
    return offsets.size();
  };
  CHECK(snapshots_during(0, 2'200) > 25);
  const std::size_t later = snapshots_during(2'200, 4'600);
  CHECK(later >= 2);
  CHECK(later <= 4);
}
