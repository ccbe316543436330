// Kills the broker process ("desk") and the account's node at random moments while orders are in flight. No order may be
// duplicated or lost, and all books must agree. TALLY_SEED selects the moments, and TALLY_BROKER_KILLS the number of kills.
#include <atomic>
#include <cstdlib>
#include <fstream>
#include <iostream>
#include <random>

#include "node/core/child_process.hpp"
#include "app/free_address.hpp"
#include "examples/own_broker/line_adapter.hpp"
#include "examples/own_broker/line_exchange.hpp"
#include "node/broker/broker_process.hpp"
#include "node/core/fresh_key.hpp"
#include "node/account/access/node_access.hpp"
#include "node/storage/own_journal.hpp"
#include "node/venue/bar_shower.hpp"
#include "node/venue/venue_process.hpp"
#include "node/views/account_books.hpp"
#include "persistence/atomic_file.hpp"
#include "tests/node/broker/broker_connected_account.hpp"

using namespace tally;

namespace {

const std::vector<std::string> products{"BTC-USD", "EUR-USD", "SPY"};
const std::string price = "420";

long setting(const char* name, long otherwise) {
  const char* env_value = std::getenv(name);
  return env_value ? std::atol(env_value) : otherwise;
}

// Returns `text` with the given replacements.
std::string text_with(std::string text, const std::vector<std::pair<std::string, std::string>>& others) {
  for (const auto& [before, after] : others) {
    const auto place = text.find(before);
    REQUIRE(place != std::string::npos);
    text.replace(place, before.size(), after);
  }
  return text;
}

struct World {
  World() {
    const std::string text = read_file(TALLY_SOURCE_DIR "/cfg/default.yaml");
    std::ofstream(profile) << text_with(text, {{"\nclock: bars", "\nclock: live"},
                                               {"\n  venue: paper", "\n  venue: paper\n  address: " + address},
                                               {"lot: 1000", "lot: 0.001"},
                                               {"lot: 1\n", "lot: 0.001\n"}});
    start_desk();
    start_node();
  }

  void start_desk() {
    desk.reset();
    desk = std::make_unique<ChildProcess>(
        std::vector<std::string>{"/usr/bin/env", "TALLY_TEST_DIRECTORY=" + broker.path.string(), "TALLY_TEST_LISTEN=" + address,
                                 "TALLY_TEST_BROKER=" + exchange.address(),
                                 std::filesystem::read_symlink("/proc/self/exe").string(), "child: the desk of a broker"},
        directory.path() / "desk.log");
  }
  void start_node() {
    node.reset();
    node = std::make_unique<ChildProcess>(
        std::vector<std::string>{TALLY_BINARY_DIR "/tallyd", "--data", data.path.string(), "--profile", profile.string()},
        directory.path() / "node.log");
  }

  // Submits a command, and retries it with the same idempotency key until the node responds.
  void submit_with_retry(const Message& message, const std::atomic<bool>* give_up = nullptr) {
    for (int tries = 0; tries < 6'000 && !(give_up && *give_up); ++tries) {
      try {
        access_running_node(data, "demo")->submit(message, "test");
        return;
      } catch (const std::exception&) {  // the node was killed, or is starting
        std::this_thread::sleep_for(std::chrono::milliseconds(10));
      }
    }
  }
  void show_prices() {
    for (const std::string& product : products) {
      try {
        BrokerConnectedAccount::show_price(address, ProductId(product), price.c_str());
      } catch (const std::exception&) {  // a lost price is harmless, because more follow
      }
    }
  }

  TemporaryDirectory directory;
  LineExchange exchange{Price::parse(price)};
  const std::string address = free_address();
  const DataDirectory broker{directory.path() / "broker"}, data{directory.path() / "node"};
  const std::filesystem::path profile = directory.path() / "profile.yaml";
  std::unique_ptr<ChildProcess> desk, node;
};

void fund(World& world) {
  DepositFunds deposit;
  deposit.key = fresh_key();
  deposit.investor = InvestorId("ada");
  deposit.amount = Money::whole(1'000'000);
  world.submit_with_retry(deposit);
  SubscriptionTerms terms;
  terms.risk_fraction = Ratio::parse("0.02");
  terms.leverage_max = Ratio::whole(1);
  for (const std::string& product : products)
    world.submit_with_retry(AddSubscription{fresh_key(), SubscriptionId("ada-" + product), InvestorId("ada"),
                                            SignalSourceId("trend"), ProductId(product), Money::whole(50'000), terms});
}

SendSignal signal_for(const std::string& product, int direction) {
  SendSignal signal;
  signal.key = fresh_key();
  signal.source = SignalSourceId("trend");
  signal.product = ProductId(product);
  signal.direction.value = static_cast<std::int8_t>(direction);
  signal.stop_loss_ratio = Ratio::parse("0.05");
  return signal;
}

// The orders according to the account's journal.
struct JournalOrderTotals {
  std::map<std::string, Quantity> commanded;
  std::map<std::string, Quantity> filled;
  std::map<std::string, int> ended;  // rejected, cancelled or filled
  bool clean = false;                // whether the last reconciliation was clean
};

JournalOrderTotals journal_order_totals(const Journal& journal) {
  JournalOrderTotals totals;
  const Symbol account("demo");
  for_each_entry(journal, account, 1, journal.end(account), [&](const Entry& entry) {
    for (const Event& event : entry.events) {
      if (const auto* order = get_if<OrderCommanded>(&event.body))
        totals.commanded[std::string(order->order.text())] = order->quantity;
      if (const auto* rejected = get_if<OrderRejected>(&event.body)) ++totals.ended[std::string(rejected->order.text())];
      if (const auto* cancelled = get_if<OrderCanceled>(&event.body)) ++totals.ended[std::string(cancelled->order.text())];
      if (const auto* compared = get_if<ReconciliationCompleted>(&event.body)) totals.clean = compared->clean;
      const auto* fill = get_if<OrderFilled>(&event.body);
      if (!fill) continue;
      const std::string order(fill->order.text());
      totals.filled[order] += fill->last_quantity;
      if (fill->leaves_quantity == Quantity{}) ++totals.ended[order];
    }
  });
  return totals;
}

// Whether the running node's journal shows everything as settled. Returns false if the node is unreachable.
bool settled(World& world) {
  try {
    const auto journal = access_running_node(world.data, "demo")->journal();
    const JournalOrderTotals totals = journal_order_totals(*journal);
    if (!totals.clean || totals.ended.size() != totals.commanded.size()) return false;
    auto books = account_books(*journal, Symbol("demo"), {});
    return std::ranges::all_of(products, [&](const std::string& product) {
      return books.positions[ProductId(product)] == world.exchange.position(product);
    });
  } catch (const std::exception&) {
    return false;
  }
}

}  // namespace

TEST_CASE("child: the desk of a broker", "[.child]") {
  const char* directory = std::getenv("TALLY_TEST_DIRECTORY");
  if (!directory) return;
  std::string text = "broker: lines\nvenue: paper\naccount: demo\nlisten: " + std::string(std::getenv("TALLY_TEST_LISTEN")) +
                     "\nlines: {}\nproducts:\n";
  std::vector<LineAdapter::Product> symbols;
  for (const std::string& product : products) {
    text += "  - {product: " + product;
    text += ", symbol: " + product + ", lot: 0.001, tick: 0.01, multiplier: 1}\n";
    symbols.push_back({ProductId(product), product});
  }
  const BrokerProcess process(DataDirectory{directory}, read_broker_config_text(text, "child"),
                              std::make_unique<LineAdapter>(std::getenv("TALLY_TEST_BROKER"), std::move(symbols)),
                              BrokerProcess::Options{"", true, "test", "nobody's money", {}});
  for (;;) std::this_thread::sleep_for(std::chrono::hours(1));
}

TEST_CASE("Desk and node are killed at random moments: no order is placed twice, none is forgotten, and the books agree") {
  const auto seed = static_cast<std::mt19937::result_type>(setting("TALLY_SEED", std::random_device{}() % 1'000'000));
  const long kills = setting("TALLY_BROKER_KILLS", 36);
  std::cerr << "kills at a broker: TALLY_SEED=" << seed << "\n";
  INFO("seed " << seed);
  std::mt19937 random(seed);
  World world;
  fund(world);
  std::atomic<bool> is_finished{false};
  std::vector<std::thread> traders;
  for (const std::string& product : products)
    traders.emplace_back([&, product] {
      for (int n = 0; !is_finished; ++n) {
        if (n % 20 == 0) world.show_prices();
        world.submit_with_retry(signal_for(product, n % 3 - 1), &is_finished);
      }
    });
  for (long kill = 0; kill < kills; ++kill) {
    const std::size_t orders_before_kill = world.exchange.orders().size() + 1 + random() % 4;
    if (random() % 4 != 0)  // otherwise the kill may hit a process during startup
      for (int tries = 0; tries < 1'500 && world.exchange.orders().size() < orders_before_kill; ++tries)
        std::this_thread::sleep_for(std::chrono::milliseconds(2));
    std::this_thread::sleep_for(std::chrono::microseconds(random() % 20'000));
    const auto whom = random() % 5;
    if (whom < 3) world.desk->kill();
    if (whom >= 2) world.node->kill();
    if (whom < 3) world.start_desk();
    if (whom >= 2) world.start_node();
  }
  is_finished = true;
  for (std::thread& trader : traders) trader.join();
  bool quiet = false;  // an order that never reached the desk is in doubt for some seconds
  for (int tries = 0; tries < 120 && !(quiet = settled(world)); ++tries) {
    if (tries % 10 == 9) world.submit_with_retry(RequestReconciliation{fresh_key(), "test"});
    std::this_thread::sleep_for(std::chrono::milliseconds(500));
  }
  world.node->stop(10'000);
  world.desk->kill();

  const auto journal = open_own_journal(world.data, 0);
  const JournalOrderTotals totals = journal_order_totals(*journal);
  const auto at_broker = world.exchange.orders();
  std::size_t forgotten = 0, twice = 0, strange = 0, different = 0;
  for (const auto& [id, quantity] : totals.commanded) forgotten += !totals.ended.contains(id);
  for (const auto& [id, order] : at_broker) {
    twice += order.arrivals > 1;
    strange += !totals.commanded.contains(id);
    const auto filled = totals.filled.find(id);
    different += filled == totals.filled.end() || filled->second != order.filled;
  }
  std::cerr << kills << " kills, " << totals.commanded.size() << " orders, " << at_broker.size()
            << " of them reached the broker\n";
  CHECK(quiet);
  CHECK(forgotten == 0);
  CHECK(twice == 0);
  CHECK(strange == 0);
  CHECK(different == 0);
  CHECK(at_broker.size() > static_cast<std::size_t>(kills) / 2);
  const VenueAudit audit = audit_of(world.broker);
  CHECK(audit.arrived_again.empty());
  for (const AuditedPosition& position : audit.positions)
    CHECK(position.quantity == world.exchange.position(std::string(position.product.text())));
}
