// Tests of an account that trades through a broker process, whose order-tracking core is the BrokerDesk. The account's books must
// match the broker's exactly.
#include "examples/own_broker/line_adapter.hpp"
#include "examples/own_broker/line_exchange.hpp"
#include "node/broker/broker_process.hpp"
#include "tests/node/broker/broker_connected_account.hpp"
#include "tests/node/broker/listening_desk.hpp"

using namespace tally;

namespace {

const ProductId btc("BTC-USD");
const ProductId spy("SPY");

// The example broker from examples/, with a broker process in a temporary directory.
struct LineBroker {
  LineBroker() {
    auto adapter =
        std::make_unique<LineAdapter>(exchange.address(), std::vector<LineAdapter::Product>{{btc, "BTC"}, {spy, "SPY"}});
    const char* text =
        "broker: lines\nvenue: paper\naccount: demo\nlisten: 127.0.0.1:0\nlines: {}\nproducts:\n"
        "  - {product: BTC-USD, symbol: BTC, lot: 0.001, tick: 0.01, multiplier: 1}\n"
        "  - {product: SPY, symbol: SPY, lot: 1, tick: 0.01, multiplier: 1}\n";
    process = std::make_unique<BrokerProcess>(DataDirectory{directory.path() / "broker"}, read_broker_config_text(text, "test"),
                                              std::move(adapter), BrokerProcess::Options{"", true, "ada", "a test", {}});
  }
  TemporaryDirectory directory;
  LineExchange exchange{Price::whole(42'000)};
  std::unique_ptr<BrokerProcess> process;
};

}  // namespace

TEST_CASE("Positions match the broker's through a purchase, a sale and a bust, with fees in kind") {
  LineBroker broker;
  BrokerConnectedAccount account(broker.process->address());
  REQUIRE(eventually([&] { return account.compared() > 0; }));
  BrokerConnectedAccount::show_price(broker.process->address(), btc, "42000");
  REQUIRE(eventually([&] { return account.node().market().mark(btc).has_value(); }));
  account.fund(btc);
  const auto same = [&] { return account.held(btc) == broker.exchange.position("BTC"); };
  account.send_signal(btc, 1);
  REQUIRE(eventually([&] { return broker.exchange.position("BTC") > Quantity{} && same(); }));
  CHECK(account.held(btc).units() % Quantity::parse("0.001").units() != 0);  // the fee in kind left a fractional lot
  CHECK(account.reconciles_cleanly());
  const Quantity bought = account.held(btc);
  account.send_signal(btc, 0);
  REQUIRE(eventually([&] { return broker.exchange.position("BTC") < bought && same(); }));
  CHECK(account.reconciles_cleanly());
  broker.exchange.bust_last();
  REQUIRE(eventually([&] { return !account.all<FillCorrected>().empty() && same(); }));
  CHECK(account.all<FillCorrected>().size() == 1);
  CHECK(account.all<FillCorrected>().front().by.text() == "venue");
  CHECK(account.reconciles_cleanly());
  CHECK_FALSE(account.node().venue_is_simulated());
}

TEST_CASE("Fills during the node's downtime are booked after its restart, including the fee in kind") {
  ListeningDesk broker;
  const auto journal = std::make_shared<MemoryJournal>();
  ClientOrderId order;
  {
    BrokerConnectedAccount account(broker.server.address(), journal);
    REQUIRE(eventually([&] { return account.compared() > 0; }));
    BrokerConnectedAccount::show_price(broker.server.address(), btc, "42000");
    REQUIRE(eventually([&] { return account.node().market().mark(btc).has_value(); }));
    account.fund(btc);
    account.send_signal(btc, 1);
    REQUIRE(eventually([&] { return !broker.desk->node.open_orders().empty(); }));
    order = broker.desk->node.open_orders().front().command.order;
  }
  const Quantity quantity = broker.desk->node.open_orders().front().command.quantity;
  TradeReported trade{
      {}, trade_of(std::string(order.text()).c_str(), "t-1", quantity.text().c_str()), Quantity::parse("0.0001"), {}, {}};
  trade.trade.last_price = Price::whole(42'000);
  broker.desk->node.say({trade});
  BrokerConnectedAccount account(broker.server.address(), journal);
  REQUIRE(eventually([&] { return account.held(btc) == quantity - Quantity::parse("0.0001"); }));
  CHECK(account.reconciles_cleanly());
  CHECK(account.all<DriftDetected>().empty());
}

TEST_CASE("When the broker reconnects, the account reconciles on its existing session") {
  ListeningDesk broker(std::make_unique<InProcessDesk>());
  broker.desk->node.go_live("ada", "a test");
  BrokerConnectedAccount account(broker.server.address());
  REQUIRE(eventually([&] { return !account.all<VenueStateReported>().empty(); }));  // the broker is not connected yet
  CHECK_FALSE(account.all<VenueStateReported>().front().complete);
  CHECK(account.compared() == 0);
  broker.desk->node.connected(true, "");
  REQUIRE(eventually([&] { return account.compared() > 0; }));
  const std::size_t before = account.compared();
  broker.desk->node.connected(false, "a test");
  broker.desk->node.connected(true, "");
  REQUIRE(eventually([&] { return account.compared() > before; }));
  std::size_t logins = 0;
  for (const VenueHistoryLine& line : read_venue_history(broker.directory.path() / "history.jsonl"))
    logins += line.what == VenueSight::login;
  CHECK(logins == 1);
}

TEST_CASE("An order is rejected with the reason if the broker is disconnected or in dry-run mode") {
  ListeningDesk broker;
  BrokerConnectedAccount account(broker.server.address());
  REQUIRE(eventually([&] { return account.compared() > 0; }));
  BrokerConnectedAccount::show_price(broker.server.address(), spy, "475");
  REQUIRE(eventually([&] { return account.node().market().mark(spy).has_value(); }));
  account.fund(spy);
  broker.desk->node.connected(false, "the line is cut");
  account.send_signal(spy, 1);
  REQUIRE(eventually([&] { return !account.all<OrderRejected>().empty(); }));
  CHECK(account.all<OrderRejected>().front().reason.find("NOT_CONNECTED: the line is cut") != std::string::npos);
  CHECK(broker.desk->adapter.placed.empty());
}

TEST_CASE("The broker's instrument data reaches an account that logs in later") {
  ListeningDesk broker;
  InstrumentReported bounds;
  bounds.product = spy;
  bounds.lot = Quantity::whole(1);
  bounds.tick = Price::parse("0.01");
  broker.desk->node.say({bounds});
  broker.desk->node.say({bounds});  // the daily repeat of an unchanged report
  CHECK(broker.desk->all<InstrumentReported>().size() == 1);
  BrokerConnectedAccount account(broker.server.address());
  REQUIRE(eventually([&] { return account.all<InstrumentReported>().size() == 1; }));
}

TEST_CASE("A revision of an unknown trade raises an alert") {
  ListeningDesk broker;
  BrokerConnectedAccount account(broker.server.address());
  REQUIRE(eventually([&] { return account.compared() > 0; }));
  TradeRevisionReported bust;
  bust.order = ClientOrderId("somebody's");
  bust.execution = ExecutionId("t-9");
  bust.revision = ExecutionId("b-9");
  broker.desk->node.say({bust});
  REQUIRE(eventually([&] {
    const auto alerts = account.all<AlertTriggered>();
    return std::ranges::any_of(alerts, [](const AlertTriggered& alert) { return alert.rule.text() == "FILL_UNKNOWN"; });
  }));
  CHECK(account.all<FillCorrected>().empty());
}

TEST_CASE("A trade's fractional lot is reported when the trade is corrected, and removed when it is busted") {
  ListeningDesk broker;
  BrokerConnectedAccount account(broker.server.address());
  REQUIRE(eventually([&] { return account.compared() > 0; }));
  BrokerConnectedAccount::show_price(broker.server.address(), btc, "42000");
  REQUIRE(eventually([&] { return account.node().market().mark(btc).has_value(); }));
  account.fund(btc);
  account.send_signal(btc, 1);
  REQUIRE(eventually([&] { return !broker.desk->node.open_orders().empty(); }));
  ExecutionReported trade =
      trade_of(std::string(broker.desk->node.open_orders().front().command.order.text()).c_str(), "t-1", "0.0105");
  trade.last_price = Price::whole(42'000);
  broker.desk->node.say({trade});
  REQUIRE(eventually([&] { return !account.all<DriftDetected>().empty() && account.held(btc) == Quantity::parse("0.01"); }));

  TradeRevisionReported revision;
  revision.order = trade.order;
  revision.execution = trade.execution;
  revision.revision = ExecutionId("r-1");
  revision.price = Price::whole(42'001);
  broker.desk->node.say({revision});
  REQUIRE(eventually([&] { return !account.all<FillCorrected>().empty(); }));
  const auto report_count = [&] {
    return std::ranges::count(account.all<AlertTriggered>(), RuleId("CORRECTED_IN_PART"), &AlertTriggered::rule);
  };
  CHECK(report_count() == 1);
  CHECK_FALSE(account.reconciles_cleanly());  // the broker process resends its reports
  CHECK(report_count() == 1);

  revision.revision = ExecutionId("r-2");
  revision.price.reset();
  broker.desk->node.say({revision});
  REQUIRE(eventually([&] { return !account.all<DriftResolved>().empty(); }));
  CHECK(account.all<DriftResolved>().back().resolution == DriftResolution::explained_by_fills);
  CHECK(eventually([&] { return account.held(btc) == Quantity{}; }));
}

TEST_CASE("A broker process refuses the login of another account") {
  ListeningDesk broker;
  RawClient other(broker.server.address());
  venue_protocol::Login login = login_of("x");
  login.account = AccountId("third");
  other.say(login);
  const auto failed = other.next<venue_protocol::Failed>();
  REQUIRE(failed);
  CHECK(failed->error == "this broker serves only account 'demo'");
}
