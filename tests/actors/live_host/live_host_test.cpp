#include "actors/host/live/node.hpp"
#include "actors/host/live/protocol.hpp"
#include "actors/host/shard/replayer.hpp"
#include "tests/support/catch.hpp"
#include "tests/actors/shard/histories.hpp"
#include "tests/support/seed_rotation.hpp"

using namespace tally;
using namespace tally::slice;

namespace {

const Symbol shard("account-1");

std::string fault_plan(std::uint64_t seed, const EntityRef& entity, Offset offset, std::uint32_t attempt) {
  const auto draw = (offset * 2654435761u + static_cast<unsigned>(entity.kind) * 97u + seed * 131u) % 23;
  return attempt <= (draw < 18 ? 0 : draw - 17) ? "injected" : "";  // now and then once, twice, or too often
}

// Feeds a recorded journal's inputs to a deterministic host, at their positions and moments.
void replay_inputs(const Journal& recorded, DeterministicHost& host) {
  for_each_entry(recorded, shard, 1, recorded.end(shard), [&](const Entry& entry) {
    if (!entry.is_input()) return;
    std::vector<Message> messages;
    for (const Event& event : entry.events) messages.push_back(event.body);
    host.submit(std::move(messages), entry.at, entry.producer);
  });
}

}  // namespace

TEST_CASE("Both hosts make the same journal of the same inputs, with entities failing on the way", "[histories]") {
  for (const std::uint64_t seed : seed_rotation::history_seeds(12)) {
    CAPTURE(seed);
    auto journal = std::make_shared<MemoryJournal>();
    {
      auto time = std::make_shared<TimeAuthority>(TimeAuthority::Mode::backtest);
      Node node("n1", journal, time);
      ShardOptions options;
      options.shard = shard;
      options.program = &program();
      options.supervision.backoff_ms = 1;
      options.supervision.restarts_max = 10'000;
      options.snapshot_every = 32;
      options.fault = [&](const EntityRef& e, Offset o, std::uint32_t a) { return fault_plan(seed, e, o, a); };
      node.start_shard(options);
      std::mt19937_64 random(seed);
      for (int step = 1; step <= 60; ++step) {
        time->set({step * 400});
        node.clock_moved();
        node.submit(shard, {random_input(random, step)}, "test", nullptr);
        if (random() % 20 == 0) {
          const EntityRef book{EntityKind::netting_book, Symbol("SPY")};
          node.submit(shard, {EntityResumed{IdempotencyKey("r" + std::to_string(step)), OperatorId("ada"), book}}, "test",
                      nullptr);
        }
      }
      node.settle();
    }
    MemoryJournal again;
    DeterministicHost host(program(), shard, [&](const Entry& entry) { again.append(shard, entry); }, &again);
    host.on_fault([&](const EntityRef& e, Offset o, std::uint32_t a) { return fault_plan(seed, e, o, a); });
    replay_inputs(*journal, host);
    const auto live = essence_of(*journal, shard);
    const auto deterministic = essence_of(again, shard);
    REQUIRE(live.size() > 60);
    CHECK(live.size() == deterministic.size());
    for (std::size_t i = 0; i < std::min(live.size(), deterministic.size()); ++i) {
      CAPTURE(i + 1);
      REQUIRE(live[i] == deterministic[i]);
    }
  }
}

TEST_CASE("Both hosts tell entities of the same prices, and record none of the others", "[histories]") {
  int histories = 0, reached = 0;
  for (const std::uint64_t seed : seed_rotation::history_seeds(48)) {
    if (++histories > 12 && reached > 100) break;  // further seeds run only if the first reach too few watched prices
    CAPTURE(seed);
    auto journal = std::make_shared<MemoryJournal>();
    auto time = std::make_shared<TimeAuthority>(TimeAuthority::Mode::backtest);
    Node node("n1", journal, time);
    ShardOptions options;
    options.shard = shard;
    options.program = &program();
    node.start_shard(options);
    node.settle();
    MemoryJournal again;
    DeterministicHost host(program(), shard, [&](const Entry& entry) { again.append(shard, entry); }, &again);
    host.watch_prices();
    replay_inputs(*journal, host);
    const auto tell = [&](Time now) {
      for (std::vector<Message> told; !(told = host.reached()).empty(); ++reached) host.submit(std::move(told), now, "prices");
    };
    std::mt19937_64 random(seed);
    std::map<ProductId, std::int64_t> prices{{ProductId("BTC-USD"), 100}, {ProductId("EUR-USD"), 100}, {ProductId("SPY"), 100}};
    for (int step = 1; step <= 200; ++step) {
      const Time now{step * 400};
      time->set(now);
      node.clock_moved();
      node.settle();
      for (auto due = host.core().next_deadline(); due && due->at <= now; due = host.core().next_deadline())
        host.submit(DeadlineReached{due->target, due->name, due->at}, now, "timer");
      std::vector<MarkCaptured> marks;
      for (auto& [product, price] : prices)
        if (random() % 3) marks.push_back({product, Price::whole(price += static_cast<std::int64_t>(random() % 5) - 2), "bar", now, {}});
      node.see_prices(shard, marks);
      node.settle();
      host.watches().see(marks);
      tell(now);
      if (step % 4 != 0) continue;
      const Message input = random_input(random, step);
      node.submit(shard, {input}, "test", nullptr);
      node.settle();
      host.submit(input, now, "test");
      tell(now);
    }
    const auto live = essence_of(*journal, shard), deterministic = essence_of(again, shard);
    CHECK(live.size() == deterministic.size());
    for (std::size_t i = 0; i < std::min(live.size(), deterministic.size()); ++i) {
      CAPTURE(i + 1);
      REQUIRE(live[i] == deterministic[i]);
    }
  }
  CHECK(reached > 100);
}

TEST_CASE("A node that starts on a journal goes on where it ended, with a higher term") {
  auto journal = std::make_shared<MemoryJournal>();
  auto time = std::make_shared<TimeAuthority>(TimeAuthority::Mode::backtest);
  ShardOptions options;
  options.shard = shard;
  options.program = &program();
  boost::json::value before;
  {
    Node node("n1", journal, time);
    node.start_shard(options);
    std::mt19937_64 random(7);
    for (int step = 1; step <= 30; ++step) node.submit(shard, {random_input(random, step)}, "test", nullptr);
    node.settle();
    before = node.state_of(shard, {EntityKind::netting_book, Symbol("SPY")});
    REQUIRE_FALSE(before.is_null());
  }
  Node node("n2", journal, time);
  node.start_shard(options);
  node.settle();
  CHECK(node.state_of(shard, {EntityKind::netting_book, Symbol("SPY")}) == before);
  CHECK(journal->read(shard, journal->end(shard), 1).at(0)->term == 2);
}

TEST_CASE("What an entity was given before a restart is not forgotten by snapshots after it, in which it had no part") {
  auto journal = std::make_shared<MemoryJournal>();
  const auto time = std::make_shared<TimeAuthority>(TimeAuthority::Mode::backtest);
  ShardOptions options;
  options.shard = shard;
  options.program = &program();
  options.snapshot_every = 32;
  const auto signal = [](const char* product, int number) {
    SendSignal sent;
    sent.key = IdempotencyKey(product + std::to_string(number));
    sent.source = SignalSourceId("trend");
    sent.product = ProductId(product);
    sent.direction = {static_cast<std::int8_t>(number % 2)};
    return sent;
  };
  const std::vector<EntityRef> untouched{
      {EntityKind::signal, Symbol("SPY")}, {EntityKind::netting_book, Symbol("SPY")}, {EntityKind::subscription, Symbol("SPY")}};
  const auto states = [&](Node& node) {
    std::vector<boost::json::value> all;
    for (const EntityRef& entity : untouched) all.push_back(node.state_of(shard, entity));
    return all;
  };
  std::vector<boost::json::value> before;
  {
    Node node("n1", journal, time);
    node.start_shard(options);
    node.submit(shard, {signal("SPY", 1)}, "test", nullptr);
    ExecutionReported fill;
    fill.order = ClientOrderId("T1");
    fill.execution = ExecutionId("x1");
    fill.type = ExecutionType::trade;
    fill.product = ProductId("SPY");
    fill.last_quantity = Quantity::whole(1);
    fill.last_price = Price::whole(100);
    node.submit(shard, {fill}, "test", nullptr);
    node.settle();
    before = states(node);
    for (const boost::json::value& state : before) REQUIRE_FALSE(state.is_null());
  }
  {
    Node node("n2", journal, time);
    node.start_shard(options);
    for (int number = 1; number <= 60; ++number) node.submit(shard, {signal("BTC-USD", number)}, "test", nullptr);
    node.settle();
    REQUIRE(journal->snapshot(shard, core_row(shard)));
  }
  Node node("n3", journal, time);
  node.start_shard(options);
  node.settle();
  CHECK(states(node) == before);
}

TEST_CASE("An answer brings the whole cascade, after it is durable") {
  auto journal = std::make_shared<MemoryJournal>();
  Node node("n1", journal, std::make_shared<TimeAuthority>(TimeAuthority::Mode::live));
  ShardOptions options;
  options.shard = shard;
  options.program = &program();
  node.start_shard(options);
  SendSignal signal;
  signal.key = IdempotencyKey("s1");
  signal.source = SignalSourceId("trend");
  signal.product = ProductId("SPY");
  signal.direction = {1};
  const Outcome outcome = node.submit_for(shard, signal, "test").get();
  REQUIRE(outcome.accepted);
  REQUIRE(outcome.cascade.size() == 3);
  CHECK(journal->committed(shard) >= outcome.cascade.back()->offset);
  CHECK(std::holds_alternative<OrderCommanded>(outcome.cascade.back()->events.at(0).body));
}

TEST_CASE("An injected fault restarts one entity, and the restart is on record") {
  auto journal = std::make_shared<MemoryJournal>();
  Node node("n1", journal, std::make_shared<TimeAuthority>(TimeAuthority::Mode::live));
  ShardOptions options;
  options.shard = shard;
  options.program = &program();
  node.start_shard(options);
  std::mt19937_64 random(3);
  for (int step = 1; step <= 20; ++step) node.submit(shard, {random_input(random, step)}, "test", nullptr);
  node.settle();
  node.inject_fault(shard, {EntityKind::signal, Symbol("SPY")}, 1, "drill");
  SendSignal signal;
  signal.key = IdempotencyKey("after");
  signal.source = SignalSourceId("trend");
  signal.product = ProductId("SPY");
  CHECK(node.submit_for(shard, signal, "test").get().accepted);
  node.settle();
  const EntryPtr last = journal->read(shard, journal->end(shard), 1).at(0);
  const auto* restarted = get_if<EntityRestarted>(&last->events.at(0).body);
  REQUIRE(restarted);
  CHECK(restarted->cause == "drill");
  CHECK(restarted->replayed > 0);
  const auto rows = node.tree(shard);
  const auto row = std::find_if(rows.begin(), rows.end(), [](const TreeRow& r) { return r.path == "n1/account-1/signal/SPY"; });
  REQUIRE(row != rows.end());
  CHECK(row->restarts == 1);
  CHECK(row->state == "running");
}

TEST_CASE("An entity whose only waiting input was set aside is resumed and goes on") {
  auto journal = std::make_shared<MemoryJournal>();
  Node node("n1", journal, std::make_shared<TimeAuthority>(TimeAuthority::Mode::live));
  ShardOptions options;
  options.shard = shard;
  options.program = &program();
  options.supervision.backoff_ms = 1;
  node.start_shard(options);
  node.settle();
  const EntityRef book{EntityKind::netting_book, Symbol("SPY")};
  node.inject_fault(shard, book, 3, "poison");
  SendSignal signal;
  signal.key = IdempotencyKey("s1");
  signal.source = SignalSourceId("trend");
  signal.product = ProductId("SPY");
  signal.direction = {1};
  const Outcome poisoned = node.submit_for(shard, signal, "test").get();
  REQUIRE(std::holds_alternative<EntityStopped>(poisoned.cascade.back()->events.back().body));
  const Offset input = std::get<EntityStopped>(poisoned.cascade.back()->events.back().body).input;
  node.submit_for(shard, InputQuarantined{book, input, "poison"}, "test").get();
  node.submit_for(shard, EntityResumed{IdempotencyKey("r1"), OperatorId("ada"), book}, "test").get();
  signal.key = IdempotencyKey("s2");
  const Outcome after = node.submit_for(shard, signal, "test").get();
  REQUIRE(after.cascade.size() == 3);
  CHECK(std::holds_alternative<OrderCommanded>(after.cascade.back()->events.at(0).body));
}

TEST_CASE("An input that nobody answered is refused where it was never sequenced, and unknown where it was") {
  const auto ended = [](bool sequenced) {
    Outcome said;
    {
      live::Ticket ticket(std::make_shared<live::Work>(), [&](const Outcome& outcome) { said = outcome; });
      if (sequenced) ticket.sequenced();
    }
    return said;
  };
  CHECK(ended(false).again);
  CHECK_FALSE(ended(false).unknown);
  CHECK(ended(true).unknown);
  CHECK_FALSE(ended(true).again);
}
