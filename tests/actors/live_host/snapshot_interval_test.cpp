// Tests of the timing of a live shard's snapshots.
#include <set>
#include <thread>

#include "actors/host/live/node.hpp"
#include "actors/host/shard/replayer.hpp"
#include "tests/support/catch.hpp"
#include "tests/actors/shard/histories.hpp"
#include "tests/node/starts/counted_reads.hpp"

using namespace tally;

namespace {

SendSignal signal_for_product(int number) {
  SendSignal signal;
  signal.key = IdempotencyKey("k" + std::to_string(number));
  signal.source = SignalSourceId("trend");
  signal.product = ProductId("P" + std::to_string(number));
  signal.direction = {1};
  return signal;
}

// Reports commits only when the test calls `report`, like a leader whose followers are slow.
struct LateCommits : CountedReads {
  using CountedReads::CountedReads;
  void on_commit(Symbol /*shard*/, std::function<void(Offset)> call) override {
    if (!report) report = std::move(call);
  }
  std::function<void(Offset)> report;
};

// Stores no snapshot until the test allows it.
struct StalledCache : CountedReads {
  using CountedReads::CountedReads;
  void put_snapshots(Symbol name, std::span<const SnapshotRow> rows) override {
    ++writes;
    released.wait();
    CountedReads::put_snapshots(name, rows);
  }
  std::atomic<int> writes{0};
  std::promise<void> release;
  std::shared_future<void> released = release.get_future();
};

}  // namespace

TEST_CASE("Inputs are answered while a snapshot is being stored, and the next snapshot waits for it") {
  const Symbol account("account-1");
  const auto journal = std::make_shared<StalledCache>(std::make_shared<MemoryJournal>());
  {
    Node node("n1", journal, std::make_shared<TimeAuthority>(TimeAuthority::Mode::backtest));
    ShardOptions options;
    options.shard = account;
    options.program = &slice::program();
    options.snapshot_every = 8;
    node.start_shard(options);
    std::future<Outcome> last;
    for (int number = 0; number < 100; ++number) last = node.submit_for(account, signal_for_product(number), "test");
    CHECK(last.wait_for(std::chrono::seconds(60)) == std::future_status::ready);
    while (journal->writes == 0) std::this_thread::yield();
    CHECK(journal->writes == 1);
    journal->release.set_value();
  }
  // The shutdown has stored a snapshot that includes all later entries.
  CHECK(journal->snapshot(account, core_row(account)).value().offset == journal->end(account));
}

TEST_CASE("No state is stored before its last entry is reported as committed") {
  const Symbol account("account-1");
  const auto journal = std::make_shared<LateCommits>(std::make_shared<MemoryJournal>());
  Node node("n1", journal, std::make_shared<TimeAuthority>(TimeAuthority::Mode::backtest));
  ShardOptions options;
  options.shard = account;
  options.program = &slice::program();
  options.snapshot_every = 8;
  node.start_shard(options);
  for (int number = 0; number < 20; ++number) node.submit(account, {signal_for_product(number)}, "test", nullptr);
  while (journal->end(account) < options.snapshot_every) std::this_thread::yield();
  std::this_thread::sleep_for(std::chrono::milliseconds(100));
  CHECK(journal->snapshots(account).empty());
  while (!journal->snapshot(account, core_row(account))) {
    journal->report(journal->end(account));
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
  CHECK(journal->snapshots(account).size() > 1);
}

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
      node.submit(account, {signal_for_product(number)}, "test", nullptr);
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
