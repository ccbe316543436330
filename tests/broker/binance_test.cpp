// An account at Binance spot: its node, the desk, the adapter, and the venue of the adapter's own tests, over TLS on loopback.
#include <fstream>

#include "app/free_address.hpp"
#include "venues/binance_spot/adapter.hpp"
#include "node/broker/broker_process.hpp"
#include "node/broker/read_binance_key.hpp"
#include "tests/binance_spot/key_file.hpp"
#include "tests/binance_spot/server.hpp"
#include "tests/broker/account_of_broker.hpp"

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
    venue.verify = [this](const std::string& payload, const std::string& signature) { return key.signed_it(payload, signature); };
    venue.move_money("BTC", "-2");  // what it holds of before would be the account's drift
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

}  // namespace

TEST_CASE(
    "An account buys and sells at Binance spot, which keeps a part of what is bought: coins and money agree to the last unit") {
  SpotBroker broker;
  Profile profile = AccountOfBroker::profile(broker.process->address());
  profile.products.front().product = btc;
  AccountOfBroker account(std::move(profile), std::make_shared<MemoryJournal>());
  REQUIRE(eventually([&] { return account.compared() > 0; }));
  AccountOfBroker::show_price(broker.process->address(), btc, "50000");
  REQUIRE(eventually([&] { return account.node().market().mark(btc).has_value(); }));
  account.fund(btc);  // the venue's 100,000 USDT
  REQUIRE(eventually([&] { return account.compares_clean(); }));
  for (const int direction : {1, 0, 1}) {
    const std::string before = broker.balance("BTC");
    account.wish(btc, direction);
    REQUIRE(eventually([&] { return broker.balance("BTC") != before && account.held(btc).text() == broker.balance("BTC"); }));
    CHECK(account.compares_clean());
    CHECK(account_books(account.node().journal(), Symbol("demo"), {}).cash.text() == broker.balance("USDT"));
  }
  CHECK(broker.venue.placed_more_than_once() == 0);
  CHECK(broker.venue.orders() == 3);
}

TEST_CASE("At Binance, the journal names a replacement, and a new directory finds an order that filled meanwhile") {
  const bool replaced = GENERATE(true, false);
  SpotBroker broker;
  Profile profile = AccountOfBroker::profile(broker.address);
  profile.products.front().product = btc;
  AccountOfBroker account(std::move(profile), std::make_shared<MemoryJournal>());
  REQUIRE(eventually([&] { return account.compared() > 0; }));
  AccountOfBroker::show_price(broker.address, btc, "49000");  // below the venue's price, so a limit order rests
  REQUIRE(eventually([&] { return account.node().market().mark(btc).has_value(); }));
  account.fund(btc, EntryTerms{OrderType::limit, 1, 0, replaced ? 100 : 3'600'000});
  REQUIRE(eventually([&] { return account.compares_clean(); }));
  account.wish(btc, 1);
  REQUIRE(eventually([&] { return replaced ? !account.all<OrderFilled>().empty() : !account.all<OrderAccepted>().empty(); }));

  broker.process.reset();
  broker.venue.set_price("48000");
  broker.start("new");
  REQUIRE(eventually([&] { return account.held(btc) > Quantity{} && account.compares_clean(); }));
  CHECK(account.held(btc).text() == broker.balance("BTC"));
  CHECK(account.all<ReportMismatched>().empty());
  CHECK(broker.venue.orders() == (replaced ? 2U : 1U));
  CHECK(broker.venue.placed(account.all<PlacementDecided>().back().placement.client_id) == 1);
  CHECK(account.all<PlacementDecided>().back().number == broker.venue.orders());
}
