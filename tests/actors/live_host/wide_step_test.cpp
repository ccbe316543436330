// Tests of wide journal entries (entries with many events), which another thread processes while they are appended.
#include <boost/json.hpp>
#include <thread>

#include "actors/host/live/node.hpp"
#include "tests/support/catch.hpp"
#include "tests/actors/shard/histories.hpp"
#include "tests/node/starts/counted_reads.hpp"

using namespace tally;

namespace {

struct SlowAppends : CountedReads {
  using CountedReads::append;
  using CountedReads::CountedReads;
  void append(Symbol name, Offset expected, std::span<const EntryPtr> entries, Commit when) override {
    if (!entries.empty()) std::this_thread::sleep_for(std::chrono::milliseconds(50));
    CountedReads::append(name, expected, entries, when);
  }
};

}  // namespace

TEST_CASE("An entity that fails on a wide entry is rebuilt only after that entry is in the journal") {
  const Symbol account("account-1");
  const EntityRef book{EntityKind::netting_book, Symbol("W0")};
  const auto journal = std::make_shared<SlowAppends>(std::make_shared<MemoryJournal>());
  Node node("n1", journal, std::make_shared<TimeAuthority>(TimeAuthority::Mode::backtest));
  ShardOptions options;
  options.shard = account;
  options.program = &slice::program();
  options.supervision.backoff_ms = 1;
  constexpr Offset signals_received = 3;  // after the start and the input
  options.fault = [&](const EntityRef& entity, Offset offset, std::uint32_t attempt) {
    return entity == book && offset == signals_received && attempt == 1 ? "injected" : "";
  };
  node.start_shard(options);

  constexpr std::size_t products = 300;
  std::vector<Message> input{DeadlineReached{book, "remind", {}}};
  for (std::size_t number = 0; number < products; ++number)
    input.emplace_back(
        SendSignal{IdempotencyKey("k"), SignalSourceId("trend"), ProductId("W" + std::to_string(number)), {1}, std::nullopt});
  node.submit(account, std::move(input), "test");
  node.settle();

  CHECK(journal->read(account, signals_received, 1).at(0)->events.size() == products);
  CHECK(journal->read(account, signals_received + 1, 1).at(0)->events.size() == 2 * products);  // an order and a deadline each
  const EntryPtr last = journal->read(account, journal->end(account), 1).at(0);
  CHECK(std::holds_alternative<EntityRestarted>(last->events.at(0).body));
  CHECK(boost::json::value_to<int>(node.state_of(account, book).at("reminders")) == 1);
}
