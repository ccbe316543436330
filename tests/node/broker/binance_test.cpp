// End-to-end tests of a node, a broker process and the Binance spot adapter against the mock venue, over TLS on loopback.
#include <boost/json.hpp>
#include <fstream>
#include <regex>
#include <sstream>

#include "app/free_address.hpp"
#include "venues/binance_spot/adapter.hpp"
#include "node/broker/broker_process.hpp"
#include "node/broker/read_binance_key.hpp"
#include "node/core/control/control_client.hpp"
#include "node/core/child_process.hpp"
#include "persistence/atomic_file.hpp"
#include "tests/lib/binance_spot/key_file.hpp"
#include "tests/lib/binance_spot/server.hpp"
#include "tests/node/broker/broker_connected_account.hpp"

using namespace tally;

namespace {

const ProductId btc("BTC-USDT");

const char* const configuration = R"(broker: binance
venue: paper
account: demo
listen: 127.0.0.1:0
products:
  - {product: BTC-USDT, symbol: BTCUSDT, lot: 0.001, tick: 0.01, multiplier: 1}
binance: {}
)";

struct SpotBroker {
  SpotBroker() {
    venue.verify = [this](const std::string& payload, const std::string& signature) {
      return key.is_valid_signature(payload, signature);
    };
    venue.move_money("BTC", "-2");  // the initial coins would cause a reconciliation break
    const std::string ca_file = (directory.path() / "ca.pem").string();
    std::ofstream(ca_file) << authority.certificate();
    settings.currency = "USDT";
    settings.products = {{btc, "BTCUSDT"}};
    settings.hosts = {"localhost", server.port(), "localhost", server.port(), ca_file};
    settings.rules.recv_window_ms = 2'000;
    settings.rules.backoff_ms = 20;
    start("broker");
  }
  void start(const char* folder) {
    const BrokerConfig config = read_broker_config_text(configuration, "test");
    auto adapter = std::make_unique<BinanceSpot>(settings, read_binance_key(key.file()), products_of(config));
    process = std::make_unique<BrokerProcess>(DataDirectory{directory.path() / folder}, config, std::move(adapter),
                                              BrokerProcess::Options{address, true, "ada", "a test", {}});
  }
  std::string balance(const char* asset) const { return venue.balance(asset).text(); }

  std::string address = free_address();
  BinanceSettings settings;
  TemporaryDirectory directory;
  test::KeyFile key{directory.path()};
  test::Authority authority{"the tests' authority"};
  test::SpotVenue venue;
  test::SpotServer server{authority.host("localhost"), venue};
  std::unique_ptr<BrokerProcess> process;
};

const char* const spot_service_profile = R"(account: {account: demo, currency: USDT}
clock: live
venue: {venue: binance}
storage: {diskReserveMb: 1}
products: [{product: BTC-USDT, lot: 0.001, tick: 0.01, multiplier: 1}]
tradepicker: {maxOpenPositions: 3}
limits: {positionMax: 10, orderQuantityMax: 10, orderNotionalMax: 100000, grossNotionalMax: 100000, leverageMax: 2,
         drawdownMax: 0.9, dailyLossMax: 10000, markAgeMsMax: 3600000}
service: {broker: broker.yaml}
)";

// Nodes whose tallyd runs the broker process. Node `a` has the account.
struct SpotCluster {
  SpotCluster() {
    broker.process.reset();
    std::string config = read_file(TALLY_SOURCE_DIR "/cfg/brokers/binance.yaml") + "diskReserveMb: 1\n";
    for (const auto& [pattern, text] : std::map<std::string, std::string>{{R"(Host: \S+)", "Host: localhost"},
                                                                          {"443", std::to_string(broker.server.port())},
                                                                          {"caFile: \"\"", "caFile: ../ca.pem"},
                                                                          {"keyFile: ", "keyFile: ../"},
                                                                          {"0.00001", "0.001"}})
      config = std::regex_replace(config, std::regex(pattern), text);
    std::filesystem::create_directory(root / "a");
    std::ofstream(root / "a/broker.yaml") << config;
    std::ofstream(root / "a/profile.yaml") << spot_service_profile;
    boot("a");
  }
  void boot(const std::string& node) {
    const std::vector<std::string> command{TALLY_BINARY_DIR "/tallyd", "--data", (root / node).string()};
    nodes.try_emplace(node, command, root / "nodes.log");
  }
  boost::json::value ask(const std::string& node, const char* op) const {
    std::this_thread::sleep_for(std::chrono::milliseconds(50));  // callers poll
    return ControlClient::connect(root / node / "node.sock").value().ask({{"op", op}});
  }
  // Returns the command's output. If the command fails, throws an exception with that output.
  std::string run(const std::string& node, const std::string& line) const {
    std::vector<std::string> command{TALLY_BINARY_DIR "/tally"};
    std::istringstream words(line);
    for (std::string word; words >> word;) command.push_back(word);
    command.insert(command.end(), {"--data", (root / node).string()});
    ChildProcess child(command, ChildOptions{.out = root / "out", .error = root / "error", .truncate = true});
    child.wait();
    if (child.code() != 0) throw std::runtime_error(line + ": " + read_file(root / "out") + read_file(root / "error"));
    return read_file(root / "out");
  }
  void join(const std::string& node, const std::string& invite_options, const std::string& options) {
    const std::string token(boost::json::parse(run("a", "cluster invite --json " + invite_options)).at("token").as_string());
    run(node, "cluster join " + token + " --name " + node + " --listen " + free_address() + ' ' + options);
    boot(node);
  }
  bool all_vote(const std::string& node) const {
    const boost::json::value status = ask(node, "cluster_status");
    int votes = 0;
    for (const auto& group : status.at("groups").as_array())
      for (const auto& member : group.at("members").as_array()) votes += member.at("duty") != "learner" ? 1 : 0;
    return votes == 9;
  }
  void await_broker(const std::string& node) const {
    REQUIRE(eventually([&] { return ask(node, "broker_status").at("status").at("connected").as_bool(); }));
  }
  void reconcile(const std::string& node) const {
    await_broker(node);
    REQUIRE(eventually([&] { return !run(node, "reconcile").empty(); }));
  }

  SpotBroker broker;
  const std::filesystem::path root = broker.directory.path();
  std::map<std::string, ChildProcess> nodes;
};

}  // namespace

TEST_CASE("An account trades at Binance spot with fees in kind, and coins and cash match exactly") {
  SpotBroker broker;
  Profile profile = BrokerConnectedAccount::profile(broker.process->address());
  profile.products.front().product = btc;
  BrokerConnectedAccount account(std::move(profile), std::make_shared<MemoryJournal>());
  REQUIRE(eventually([&] { return account.compared() > 0; }));
  BrokerConnectedAccount::show_price(broker.process->address(), btc, "50000");
  REQUIRE(eventually([&] { return account.node().market().mark(btc).has_value(); }));
  account.fund(btc);  // the venue's 100,000 USDT
  REQUIRE(eventually([&] { return account.reconciles_cleanly(); }));
  for (const int direction : {1, 0, 1}) {
    const std::string before = broker.balance("BTC");
    account.send_signal(btc, direction);
    REQUIRE(eventually([&] { return broker.balance("BTC") != before && account.held(btc).text() == broker.balance("BTC"); }));
    CHECK(account.reconciles_cleanly());
    CHECK(account_books(account.node().journal(), Symbol("demo"), {}).cash.text() == broker.balance("USDT"));
  }
  CHECK(broker.venue.placed_more_than_once() == 0);
  CHECK(broker.venue.orders() == 3);
}

TEST_CASE("At Binance, the journal names a replacement, and a new directory finds an order that filled meanwhile") {
  const bool replaced = GENERATE(true, false);
  SpotBroker broker;
  Profile profile = BrokerConnectedAccount::profile(broker.address);
  profile.products.front().product = btc;
  BrokerConnectedAccount account(std::move(profile), std::make_shared<MemoryJournal>());
  REQUIRE(eventually([&] { return account.compared() > 0; }));
  BrokerConnectedAccount::show_price(broker.address, btc, "49000");  // below the venue's price, so a limit order rests
  REQUIRE(eventually([&] { return account.node().market().mark(btc).has_value(); }));
  account.fund(btc, EntryTerms{OrderType::limit, 1, 0, replaced ? 100 : 3'600'000});
  REQUIRE(eventually([&] { return account.reconciles_cleanly(); }));
  account.send_signal(btc, 1);
  REQUIRE(eventually([&] { return replaced ? !account.all<OrderFilled>().empty() : !account.all<OrderAccepted>().empty(); }));

  broker.process.reset();
  broker.venue.set_price("48000");
  broker.start("new");
  REQUIRE(eventually([&] { return account.held(btc) > Quantity{} && account.reconciles_cleanly(); }));
  CHECK(account.held(btc).text() == broker.balance("BTC"));
  CHECK(account.all<ReportMismatched>().empty());
  CHECK(broker.venue.orders() == (replaced ? 2U : 1U));
  CHECK(broker.venue.placed(account.all<PlacementDecided>().back().placement.client_id) == 1);
  CHECK(account.all<PlacementDecided>().back().number == broker.venue.orders());
}

TEST_CASE("The Binance connection can be stopped during its handshake") {
  SpotBroker broker;
  for (int wait_ms = 0; wait_ms < 60; wait_ms += 10) {
    std::this_thread::sleep_for(std::chrono::milliseconds(wait_ms));
    broker.process.reset();
    broker.start("broker");
  }
  CHECK(eventually([&] { return standing_of_running(DataDirectory{broker.directory.path() / "broker"}).value().connected; }));
}

TEST_CASE("The Binance connection follows the leader in a cluster of two nodes and a witness") {
  SpotCluster cluster;
  const test::SpotVenue& venue = cluster.broker.venue;
  cluster.await_broker("a");
  cluster.run("a", "broker approve --by ada --reason test");
  cluster.run("a", "investor deposit ann 100000");
  cluster.run("a", "subscription add ann --investor ann --source s --product BTC-USDT --capital 50000 --risk 0.02 --leverage 1");
  cluster.reconcile("a");
  BrokerConnectedAccount::show_price(read_file(cluster.root / "a/service/demo/address"), btc, "50000");
  REQUIRE(eventually([&] { return !cluster.ask("a", "prices").at("prices").as_array().empty(); }));
  cluster.run("a", "signal send --source s --product BTC-USDT --direction long --stop 0.1");
  REQUIRE(eventually([&] { return venue.balance("BTC") > Money::parse("0.1"); }));

  cluster.join("b", "--name a --listen " + free_address(), "");
  cluster.join("w", "", "--witness");
  REQUIRE(eventually([&] { return cluster.all_vote("b") && cluster.all_vote("w"); }));
  cluster.reconcile("w");
  REQUIRE(eventually([&] { return !cluster.run("w", "cluster transfer --to a").empty(); }));
  cluster.nodes.erase("a");
  cluster.reconcile("b");
  cluster.run("w", "signal send --source s --product BTC-USDT --direction flat");
  REQUIRE(eventually([&] { return venue.balance("BTC") < Money::parse("0.001"); }));
  cluster.reconcile("b");
  CHECK(venue.orders() == 2);
  CHECK_FALSE(std::filesystem::exists(cluster.root / "w/service"));
}
