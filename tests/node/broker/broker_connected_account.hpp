// Test fixture: an account node whose venue is a broker process, with helpers to fund it, trade and reconcile.
#pragma once

#include "node/account/account_node.hpp"
#include "node/core/fresh_key.hpp"
#include "node/venue/bar_shower.hpp"
#include "node/views/account_books.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/support/places.hpp"
#include "tests/node/venue_process/venue_at_home.hpp"

namespace tally {

class BrokerConnectedAccount {
 public:
  explicit BrokerConnectedAccount(const std::string& address,
                                  std::shared_ptr<Journal> journal = std::make_shared<MemoryJournal>())
      : BrokerConnectedAccount(profile(address), std::move(journal)) {}
  BrokerConnectedAccount(Profile profile, std::shared_ptr<Journal> journal)
      : journal_(std::move(journal)), node_(std::make_unique<AccountNode>(std::move(profile), journal_)) {}

  static Profile profile(const std::string& address) {
    Profile profile = read_profile(TALLY_SOURCE_DIR "/cfg/default.yaml");
    profile.clock = ClockChoice::live;
    profile.venue_reach.address = address;
    return profile;
  }

  // Sends a current price through the broker process, as a market data feed would.
  static void show_price(const std::string& address, ProductId product, const char* price) {
    BarObserved bar;
    bar.product = product;
    bar.open = bar.high = bar.low = bar.close = Price::parse(price);
    bar.volume = Quantity::whole(1);
    bar.closed_at = wall_clock();
    bar.opened_at = bar.closed_at + -60 * ns_per_s;
    BarShower(address).show({&bar, 1}, "test");
  }

  // Submits a command and requires that it is accepted.
  void submit_accepted(Message message) {
    const Outcome outcome = node_->command(std::move(message), "test");
    CAPTURE(outcome.refusal);
    REQUIRE(outcome.accepted);
  }
  void fund(ProductId product, std::optional<EntryTerms> entry = {}) {
    DepositFunds deposit;
    deposit.key = fresh_key();
    deposit.investor = InvestorId("ada");
    deposit.amount = Money::whole(100'000);
    submit_accepted(deposit);
    SubscriptionTerms terms;
    terms.risk_fraction = Ratio::parse("0.02");
    terms.leverage_max = Ratio::whole(1);
    AddSubscription add{
        fresh_key(), SubscriptionId("ada-one"), InvestorId("ada"), SignalSourceId("trend"), product, Money::whole(50'000), terms};
    add.entry = entry;
    submit_accepted(add);
  }
  // Sends a signal: 1 is long, -1 is short and 0 is flat.
  void send_signal(ProductId product, int direction) {
    SendSignal signal;
    signal.key = fresh_key();
    signal.source = SignalSourceId("trend");
    signal.product = product;
    signal.direction.value = static_cast<std::int8_t>(direction);
    signal.stop_loss_ratio = Ratio::parse("0.05");
    submit_accepted(signal);
  }

  template <class M>
  std::vector<M> all() const {
    std::vector<M> found;
    for_each_entry(*journal_, Symbol("demo"), 1, journal_->committed(Symbol("demo")), [&](const Entry& entry) {
      for (const Event& event : entry.events)
        if (const auto* body = get_if<M>(&event.body)) found.push_back(*body);
    });
    return found;
  }
  // Counts the completed reconciliations.
  std::size_t compared() const { return all<ReconciliationCompleted>().size(); }
  // Runs a new reconciliation and returns whether it is clean.
  bool reconciles_cleanly() {
    const std::size_t before = compared();
    submit_accepted(RequestReconciliation{fresh_key(), "test"});
    return eventually([&] { return compared() > before; }) && all<ReconciliationCompleted>().back().clean;
  }
  Quantity held(ProductId product) const { return account_books(*journal_, Symbol("demo"), {}).positions[product]; }
  AccountNode& node() { return *node_; }

 private:
  std::shared_ptr<Journal> journal_;
  std::unique_ptr<AccountNode> node_;
};

}  // namespace tally
