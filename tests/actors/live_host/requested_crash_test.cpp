// Crash tests of one entity in the live host.
#include "actors/host/live/node.hpp"
#include "actors/host/shard/rebuild.hpp"
#include "tests/actors/shard/histories.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using namespace tally::slice;

TEST_CASE("Crash tests amid inputs rebuild an equal state, and use none of the restart limit") {
  const Symbol account("crashed");
  const EntityRef book{EntityKind::netting_book, Symbol("SPY")};
  auto journal = std::make_shared<MemoryJournal>();
  const auto time = std::make_shared<TimeAuthority>(TimeAuthority::Mode::backtest);
  std::optional<Node> node(std::in_place, "n1", journal, time);
  ShardOptions options;
  options.shard = account;
  options.program = &program();
  options.supervision.restarts_max = 3;
  options.supervision.passivate_after_ms = 0;
  options.snapshot_every = 16;
  node->start_shard(options);
  const auto signal = [&](int number) {
    SendSignal sent;
    sent.key = IdempotencyKey("s" + std::to_string(number));
    sent.source = SignalSourceId("trend");
    sent.product = ProductId("SPY");
    sent.direction = number % 2 == 0 ? Direction{1} : Direction{-1};
    return node->submit_for(account, sent, "test");
  };
  CHECK(node->crash(account, book, "test").result == CrashReport::Result::unknown_entity);
  signal(0).get();
  for (int number = 1; number <= 30; ++number) {
    auto outcome = signal(number);
    REQUIRE(node->crash(account, book, "test").state_equal);
    REQUIRE(outcome.get().accepted);
  }
  node->settle();

  Rebuilder rebuilder(program(), *journal, account, 0);
  const Offset end = journal->end(account);
  const Rebuilt whole = rebuilder.rebuild_at_rest(book, end, UINT64_MAX), bounded = rebuilder.rebuild_at_rest(book, end, 10);
  CHECK(whole.replayed == end);
  CHECK(whole.events > whole.cell->sequence());
  CHECK(bounded.snapshot > 0);
  CHECK(bounded.replayed == end - bounded.snapshot);
  CHECK(bounded.cell->state_bytes() == whole.cell->state_bytes());

  // A start from a wrong snapshot gives a state that the journal does not explain.
  node.emplace("n2", journal, time);
  const Journal::SnapshotRow wrong{book, end, whole.cell->reducer_version(), 1'000, whole.cell->state_bytes()};
  journal->put_snapshots(account, {&wrong, 1});
  node->start_shard(options);
  CHECK_FALSE(node->crash(account, book, "test").state_equal);
  CHECK(node->crash(account, book, "test").state_equal);
  node->settle();
  int alerts = 0;
  for_each_entry(*journal, account, 1, journal->end(account), [&](const Entry& entry) {
    if (entry.producer == "supervisor" && std::holds_alternative<AlertTriggered>(entry.events.back().body)) ++alerts;
  });
  CHECK(alerts == 1);

  node->inject_fault(account, book, 3, "poison");
  CHECK(signal(31).get().accepted);
  CHECK(node->crash(account, book, "test").result == CrashReport::Result::entity_stopped);
}
