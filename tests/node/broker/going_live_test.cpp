// Tests that an account never mixes simulated and real trades, and that a broker process ("desk") serves only one account.
#include "app/free_address.hpp"
#include "node/account/venue_guard.hpp"
#include "node/storage/own_journal.hpp"
#include "tests/node/broker/broker_connected_account.hpp"
#include "tests/node/broker/listening_desk.hpp"
#include "tests/support/catch.hpp"
#include "venues/binance_spot/networks.hpp"

using namespace tally;

namespace {

const ProductId spy("SPY");
constexpr VenueTraits paper_traits{true};
constexpr VenueTraits real_traits{};

std::unique_ptr<InProcessDesk> desk_with(const VenueTraits& traits) {
  auto desk = std::make_unique<InProcessDesk>(std::make_shared<MemoryJournal>(), std::vector<OrderCommanded>(), traits);
  desk->node.go_live("ada", "a test");
  desk->node.connected(true, "");
  return desk;
}

// Runs an account on `journal` until it has bought once. Returns the order's id.
ClientOrderId buy_at(ListeningDesk& broker, const std::shared_ptr<Journal>& journal) {
  BrokerConnectedAccount account(broker.server.address(), journal);
  REQUIRE(eventually([&] { return account.compared() > 0; }));
  BrokerConnectedAccount::show_price(broker.server.address(), spy, "475");
  REQUIRE(eventually([&] { return account.node().market().mark(spy).has_value(); }));
  account.fund(spy);
  account.send_signal(spy, 1);
  REQUIRE(eventually([&] { return !broker.desk->node.open_orders().empty(); }));
  const OrderCommanded order = broker.desk->node.open_orders().front().command;
  ExecutionReported trade = trade_of(std::string(order.order.text()).c_str(), "t-1", order.quantity.text().c_str());
  trade.last_price = Price::whole(475);
  broker.desk->node.say({trade});
  REQUIRE(eventually([&] { return account.held(spy) == order.quantity; }));
  return order.order;
}

std::string start_error(const Profile& profile, const std::shared_ptr<Journal>& journal) {
  try {
    const AccountNode node(profile, journal);
  } catch (const ProfileError& error) {
    return error.what();
  }
  return "started";
}

bool has_alert(const BrokerConnectedAccount& account, std::string_view rule) {
  return std::ranges::any_of(account.all<AlertTriggered>(),
                             [&](const AlertTriggered& alert) { return alert.rule.text() == rule; });
}

// The guard of an account whose journal has fills with these execution ids, all of order T1, and no VenueConnected.
VenueGuard guard_after_upgrade(std::initializer_list<const char*> executions, const std::string& address) {
  TradeOrigins origins;
  for (const char* execution : executions) {
    OrderFilled fill;
    fill.order = ClientOrderId("T1");
    fill.execution = ExecutionId(execution);
    origins.fold(fill);
  }
  return {origins, MemoryJournal(), BrokerConnectedAccount::profile(address)};
}

}  // namespace

TEST_CASE("An account that traded at a broker's paper account does not start at a real broker") {
  const auto journal = std::make_shared<MemoryJournal>();
  ListeningDesk paper(desk_with(paper_traits)), real(desk_with(real_traits));
  buy_at(paper, journal);
  CHECK(start_error(BrokerConnectedAccount::profile(real.server.address()), journal).find("go-live") != std::string::npos);
  CHECK(real.desk->all<VenueStateRequested>().empty());
  BrokerConnectedAccount again(paper.server.address(), journal);
  CHECK(has_alert(again, "VENUE_REFUSED"));
  CHECK(again.reconciles_cleanly());
}

TEST_CASE("An account with simulated trades pays nothing while its new venue is unreachable") {
  const auto journal = std::make_shared<MemoryJournal>();
  ListeningDesk paper(desk_with(paper_traits));
  buy_at(paper, journal);
  const std::string closed_port = free_address();
  BrokerConnectedAccount account(closed_port, journal);
  const Outcome outcome = account.node().command(WithdrawFunds{fresh_key(), InvestorId("ada"), Money::whole(1)}, "test");
  CHECK(outcome.refusal.starts_with("SIMULATED_ACCOUNT"));
}

TEST_CASE("An account with real trades keeps its broker") {
  const auto journal = std::make_shared<MemoryJournal>();
  ListeningDesk paper(desk_with(paper_traits)), real(desk_with(real_traits));
  buy_at(real, journal);
  CHECK(start_error(BrokerConnectedAccount::profile(paper.server.address()), journal).find("has traded at a broker") !=
        std::string::npos);
  CHECK(start_error(BrokerConnectedAccount::profile(""), journal).find("has traded at a broker") != std::string::npos);
  CHECK(start_error(BrokerConnectedAccount::profile(real.server.address()), journal) == "started");
}

TEST_CASE("The fills of an earlier version are classified by their execution ids") {
  const std::string adapter = "127.0.0.1:7071";
  CHECK_FALSE(guard_after_upgrade({"T1-1"}, adapter).objection(real_traits).empty());
  CHECK(guard_after_upgrade({"T1-1"}, adapter).objection(paper_traits).empty());
  CHECK(guard_after_upgrade({"E7"}, adapter).objection(real_traits).empty());
  CHECK(guard_after_upgrade({"E7"}, adapter).objection(paper_traits).empty());  // it may have used a test network
  CHECK_FALSE(guard_after_upgrade({"E7"}, "").objection(paper_traits).empty());

  VenueGuard mixed = guard_after_upgrade({"T1-1", "E7"}, adapter);
  CHECK(mixed.objection(real_traits).empty());
  const std::vector<Message> records = mixed.connect(real_traits, {});
  REQUIRE(records.size() == 2);
  CHECK_FALSE(std::get<VenueConnected>(records[0]).simulated);
  CHECK(std::get<AlertTriggered>(records[1]).rule.text() == "SIMULATED_AND_REAL_TRADES");
}

TEST_CASE("An adapter's directory refuses a second account of the same name, and still serves the first") {
  const auto first = std::make_shared<MemoryJournal>();
  ListeningDesk broker;
  buy_at(broker, first);
  {
    const BrokerConnectedAccount second(broker.server.address());
    REQUIRE(eventually([&] { return has_alert(second, "VENUE_REFUSED"); }));
    CHECK(second.compared() == 0);
  }
  CHECK(BrokerConnectedAccount(broker.server.address(), first).reconciles_cleanly());
}

TEST_CASE("An adapter's directory of an earlier version refuses only accounts that are younger than its orders") {
  const auto desk = InProcessDesk::open();
  const Time before = wall_clock();
  OrderCommanded order;
  order.order = ClientOrderId("T1");
  order.batch.product = spy;
  order.quantity = Quantity::whole(1);
  REQUIRE(desk->submit_request(order).accepted);
  CHECK(desk->node.log_in(AccountId("demo"), before + -ns_per_s).empty());
  CHECK(desk->node.log_in(AccountId("demo"), {}).empty());
  CHECK_FALSE(desk->node.log_in(AccountId("demo"), wall_clock() + ns_per_s).empty());
}

TEST_CASE("Two accounts of one name send their first orders under different ids") {
  const TemporaryDirectory directory;
  const auto first_order = [&](const char* name) {
    const DataDirectory data{directory.path() / name};
    make_directory(data);
    ListeningDesk broker;
    return buy_at(broker, open_own_journal(data, 0));
  };
  CHECK(first_order("one") != first_order("two"));
}

TEST_CASE("A spot venue's restrictions are recorded, and lifted at a venue that declares nothing") {
  const auto journal = std::make_shared<MemoryJournal>();
  ListeningDesk spot(desk_with({false, false, false})), margin;
  for (const ListeningDesk* broker : {&spot, &margin}) {
    const BrokerConnectedAccount account(broker->server.address(), journal);
    const std::size_t reports = broker == &spot ? 1 : 2;
    REQUIRE(eventually([&] { return account.all<VenuePermissionsReported>().size() == reports; }));
    CHECK(account.all<VenuePermissionsReported>().back().allows_short == (broker == &margin));
    CHECK(account.all<VenuePermissionsReported>().back().allows_credit == (broker == &margin));
  }
}

TEST_CASE("Binance's test network is recognized by its host") {
  const auto hosts = [](const char* api_host) { return BinanceHosts{api_host, 443, "", 443, ""}; };
  CHECK(is_test_network(hosts("ws-api.testnet.binance.vision")));
  CHECK_FALSE(is_test_network(hosts("ws-api.binance.com")));
  CHECK(is_production_network(hosts("WS-API.binance.com")));
  CHECK_FALSE(is_test_network(hosts("127.0.0.1")));
  CHECK_FALSE(is_production_network(hosts("127.0.0.1")));
}
