// Test fixture: an account with several investors in one product, at a broker that fills every order at the mark without a fee.
// Entities receive prices through their price watches (triggers at a price level), as in a node.
#pragma once

#include <string>

#include "actors/topology.hpp"
#include "actors/treasury/payouts/solvency.hpp"
#include "app/job/scenarios/stage.hpp"
#include "messages/formats.hpp"
#include "tests/actors/account/laws.hpp"
#include "tests/support/catch.hpp"

namespace tally::account {

class PooledAccount {
 public:
  const ProductId product{"P"};
  // The account's entities, journal, clock and mock venue.
  scenario::Stage rig;
  bool broker_responds = true;   // whether the broker responds to reconciliation requests
  bool broker_fills = true;      // if false, orders stay open
  std::optional<Money> balance;  // the cash balance that the broker reports

  explicit PooledAccount(const char* guarantor = nullptr) {
    rig.venue = scenario::HandVenue(0);
    rig.host().watch_prices();
    rig.submit(ShardStarted{"node", "test", rig.now, 0, newest_rules});
    AccountConfigured account{AccountId(rig.shard()), {}, "USD", one_cent};
    if (guarantor) account.guarantor = InvestorId(guarantor);
    rig.submit(account);
    rig.submit(ProductDefined{product, Quantity::whole(1), Price::parse("0.01"), 1, one_cent});
    RiskLimits limits;
    limits.position_max = limits.order_quantity_max = Quantity::whole(1'000'000);
    limits.order_notional_max = limits.gross_notional_max = limits.daily_loss_max = Money::whole(100'000'000);
    limits.leverage_max = Ratio::whole(100);
    limits.drawdown_max = Ratio::parse("0.99");
    limits.open_positions_max = 3;
    submit(ChangeLimits{key(), OperatorId("ada"), limits});
    price("100");
  }

  IdempotencyKey key() { return IdempotencyKey("k" + std::to_string(++keys_)); }

  // Returns the rule by which the input was denied, or an empty text.
  std::string submit(Message input) {
    const std::size_t before = rig.all<CommandDenied>().size();
    rig.submit(std::move(input));
    const auto denials = rig.all<CommandDenied>();
    settle();
    return denials.size() == before ? "" : std::string(denials.back().rule.text());
  }

  // Advances the clock by one second and sets the product's price.
  void price(const char* text) {
    rig.advance(ns_per_s);
    rig.market[product] = {Price::parse(text), Price::parse("0.01"), BookState::two_sided, 0};
    const MarkCaptured mark{product, Price::parse(text), "test", rig.now, {}};
    rig.host().watches().see({&mark, 1});
    settle();
  }

  void deposit(const char* name, std::int64_t amount) { submit(DepositFunds{key(), InvestorId(name), Money::whole(amount)}); }

  // A subscription that invests all its capital. The investor, the subscription and its signal source share one name.
  AddSubscription subscription(const char* name, std::int64_t capital, std::int64_t leverage = 1) {
    const SubscriptionTerms terms{Ratio::whole(1), Ratio::whole(leverage), {}, {}, true, true};
    return {key(), SubscriptionId(name), InvestorId(name), SignalSourceId(name), product, Money::whole(capital), terms};
  }
  void join(const char* name, std::int64_t capital, std::int64_t leverage = 1) {
    deposit(name, capital);
    REQUIRE(submit(subscription(name, capital, leverage)).empty());
  }
  ChangeSubscription change(const char* name, std::vector<SubscriptionField> only) {
    ChangeSubscription command{key(), SubscriptionId(name), InvestorId(name), {}};
    command.only = std::move(only);
    return command;
  }
  void signal(const char* name, std::int8_t direction) {
    submit(SendSignal{key(), SignalSourceId(name), product, {direction}, Ratio::parse("0.001")});
  }
  std::string withdraw(const char* name, const char* amount, bool immediate = false) {
    return submit(WithdrawFunds{key(), InvestorId(name), Money::parse(amount), immediate});
  }

  // The broker reports a cash movement on the product, or a trade that nobody ordered.
  void broker_books(const char* amount, const char* cause, const char* currency = "") {
    submit(VenueFactReported{ExecutionId(key().text()), {}, product, {}, {}, Money::parse(amount), currency, cause, rig.now});
  }
  void broker_trades(std::int64_t quantity, std::int64_t at_price) {
    rig.venue.trade_behind_our_back(product, Quantity::whole(quantity));
    submit(VenueFactReported{ExecutionId(key().text()),
                             {},
                             product,
                             Quantity::whole(quantity),
                             Price::whole(at_price),
                             {},
                             "",
                             "liquidation",
                             rig.now});
  }
  bool reconcile() {
    submit(RequestReconciliation{key(), "operator"});
    return rig.last<ReconciliationCompleted>().clean;
  }
  // Builds a command that resolves the newest position or cash drift (reconciliation break).
  ResolveDrift resolution() { return {key(), OperatorId("ada"), treasury().drifts.rbegin()->first, "by hand", {}, {}}; }
  std::string assign(const char* name, std::optional<Price> at_price = {}) {
    ResolveDrift command = resolution();
    command.subscription = SubscriptionId(name);
    command.price = at_price;
    return submit(command);
  }

  // Returns the state of the named subscription.
  const Subscription::State& of(const char* name) { return rig.state<Subscription>(name); }
  const TreasuryState& treasury() { return rig.state<Treasury>(rig.shard().text()); }
  InvestorSolvency solvency(const char* name) { return solvency_of(treasury())[treasury().account_index.at(InvestorId(name))]; }
  Money paid(const char* name) const {
    Money sum;
    for (const WithdrawalSettled& settled : rig.all<WithdrawalSettled>())
      if (settled.investor == InvestorId(name)) sum += settled.paid;
    return sum;
  }
  std::ptrdiff_t alerts(const char* rule) const {
    return std::ranges::count(rig.all<AlertTriggered>(), RuleId(rule), &AlertTriggered::rule);
  }
  // Checks that a replay of the journal makes the same decisions.
  void check_replay() { CHECK(Laws(rig).replay_differs().empty()); }

  // Lets the broker, deadlines and price watches act until nothing more happens.
  void settle() {
    for (Offset end = 0; end != rig.journal().end(rig.shard());) {
      end = rig.journal().end(rig.shard());
      rig.advance(0);
      for (Message& input : rig.host().reached()) rig.submit(std::move(input));
      for (const Message& effect : std::exchange(rig.to_venue, {})) perform(effect);
      if (!broker_fills) continue;
      for (const ClientOrderId& order : rig.venue.open_orders())
        rig.submit(rig.venue.fill(order, rig.venue.orders().at(order).leaves(), rig.market[product].mark, 1, rig.now));
    }
  }

 private:
  void perform(const Message& effect) {
    if (const auto* order = get_if<OrderCommanded>(&effect)) {
      rig.venue.take(*order);
      rig.submit(OrderSendReported{order->order, SendOutcome::sent, ""});
      rig.submit(rig.venue.accept(order->order, rig.now));
    } else if (const auto* cancel = get_if<OrderCancelCommanded>(&effect)) {
      rig.submit(rig.venue.cancel(cancel->order, rig.now));
    } else if (const auto* request = get_if<VenueStateRequested>(&effect); request && broker_responds) {
      VenueStateReported state = rig.venue.state(*request, rig.now);
      state.cash = balance;
      rig.submit(state);
    }
  }

  int keys_ = 0;
};

}  // namespace tally::account
