// A complete example of a custom broker: an adapter (own_broker/line_adapter.hpp), the generic broker process, and an account
// that trades through them. It makes one purchase, from which the broker deducts a fee in kind. The exit code is 0 if the account
// and the broker then report the same position.
#include <chrono>
#include <filesystem>
#include <iostream>
#include <thread>

#include "examples/own_broker/line_adapter.hpp"
#include "examples/own_broker/line_exchange.hpp"
#include "node/account/account_node.hpp"
#include "node/broker/broker_process.hpp"
#include "node/core/fresh_key.hpp"
#include "node/venue/bar_shower.hpp"
#include "node/views/account_books.hpp"
#include "persistence/memory_journal.hpp"

using namespace tally;

namespace {

constexpr const char* configuration = R"(
broker: lines
venue: own
account: demo
listen: 127.0.0.1:0
products:
  - {product: BTC-USD, symbol: BTC, lot: 0.001, tick: 0.01, multiplier: 1}
lines: {}
)";

Profile profile_for(const std::string& address) {
  Profile profile = read_profile(profile_file({}, {}));
  profile.clock = ClockChoice::live;
  profile.account.venue = profile.venue.venue = VenueId("own");
  profile.venue_reach.address = address;
  return profile;
}

BarObserved minute_bar(Price price) {
  BarObserved bar;
  bar.product = ProductId("BTC-USD");
  bar.open = bar.high = bar.low = bar.close = price;
  bar.volume = Quantity::whole(1);
  bar.closed_at = wall_clock();
  bar.opened_at = bar.closed_at + -60 * ns_per_s;
  return bar;
}

void submit_or_throw(AccountNode& node, Message message) {
  const Outcome outcome = node.command(std::move(message), "example");
  if (!outcome.accepted) throw std::runtime_error(outcome.refusal);
}

// Subscribes the investor Ada to the signal source `trend`, and sends a long signal.
void buy(AccountNode& node) {
  const InvestorId ada("ada");
  const SignalSourceId trend("trend");
  const ProductId btc("BTC-USD");
  SubscriptionTerms terms;
  terms.risk_fraction = Ratio::parse("0.02");
  terms.leverage_max = Ratio::whole(1);
  DepositFunds deposit;
  deposit.key = fresh_key();
  deposit.investor = ada;
  deposit.amount = Money::whole(100'000);
  submit_or_throw(node, deposit);
  submit_or_throw(node, AddSubscription{fresh_key(), SubscriptionId("ada-btc"), ada, trend, btc, Money::whole(50'000), terms});
  SendSignal signal;
  signal.key = fresh_key();
  signal.source = trend;
  signal.product = btc;
  signal.direction.value = 1;
  signal.stop_loss_ratio = Ratio::parse("0.05");
  submit_or_throw(node, signal);
}

template <class Condition>
bool within_seconds(int seconds, Condition condition) {
  for (int tries = 0; tries < seconds * 100; ++tries) {
    if (condition()) return true;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return false;
}

}  // namespace

int main() {
  const std::filesystem::path directory =
      std::filesystem::temp_directory_path() / ("own-broker-" + std::string(fresh_key().text()));
  LineExchange exchange(Price::whole(42'000));
  int code = 1;
  {
    auto adapter =
        std::make_unique<LineAdapter>(exchange.address(), std::vector<LineAdapter::Product>{{ProductId("BTC-USD"), "BTC"}});
    BrokerProcess::Options options;
    options.live = true;
    options.by = "example";
    options.reason = "simulated broker, no real money";
    const BrokerProcess desk({directory}, read_broker_config_text(configuration, "own_broker"), std::move(adapter), options);

    const auto journal = std::make_shared<MemoryJournal>();
    AccountNode node(profile_for(desk.address()), journal);
    const BarObserved bar = minute_bar(Price::whole(42'000));
    BarShower(desk.address()).show({&bar, 1}, "example");  // sends the broker process a price
    // The account opens no position until it has reconciled with the broker.
    const bool reconciled = within_seconds(20, [&] {
      bool clean = false;
      for_each_entry(*journal, node.account(), 1, journal->end(node.account()), [&](const Entry& entry) {
        for (const Event& event : entry.events)
          if (const auto* compared = std::get_if<ReconciliationCompleted>(&event.body)) clean = compared->clean;
      });
      return clean && node.market().mark(bar.product);
    });
    if (reconciled) buy(node);
    const auto held = [&] { return account_books(*journal, node.account(), {}).positions[bar.product]; };
    const bool equal = within_seconds(20, [&] { return held() > Quantity{} && held() == exchange.position("BTC"); });
    std::cout << "the account holds " << held().text() << " BTC, the broker reports " << exchange.position("BTC").text() << '\n';
    code = equal ? 0 : 1;
  }
  std::filesystem::remove_all(directory);
  return code;
}
