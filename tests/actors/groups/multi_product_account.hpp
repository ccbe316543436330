// A EUR account with several products and one investor, Ann. Its broker fills orders at the mark without a fee.
#pragma once

#include <set>
#include <string>

#include "actors/topology.hpp"
#include "messages/formats.hpp"
#include "tests/actors/account/laws.hpp"
#include "tests/support/catch.hpp"

namespace tally::account {

class MultiProductAccount {
 public:
  const InvestorId ann{"ann"};
  const SignalSourceId source{"source"};
  // The account's entities, journal, clock and mock venue.
  scenario::Stage rig;
  std::set<std::string> unfilled;    // products whose orders stay open
  std::set<std::string> rejected;    // products whose orders the broker rejects
  std::optional<Money> balance;      // the cash balance that the broker reports
  bool trades_move_balance = false;  // then `balance` is only the sum of the payments
  Money commission{};                // for each fill
  bool is_dry_run = false;

  explicit MultiProductAccount(std::int64_t deposit) {
    rig.venue = scenario::HandVenue(0);
    rig.host().watch_prices();
    rig.submit(ShardStarted{"node", "test", rig.now, 0, newest_rules});
    rig.submit(AccountConfigured{AccountId(rig.shard()), {}, "EUR", one_cent});
    limits_.position_max = limits_.order_quantity_max = Quantity::whole(10'000'000);
    limits_.order_notional_max = limits_.gross_notional_max = limits_.daily_loss_max = Money::whole(100'000'000);
    limits_.leverage_max = Ratio::whole(1'000);
    limits_.drawdown_max = Ratio::parse("0.99");
    limit_open_positions(500);
    settle();
    submit(DepositFunds{key(), ann, Money::whole(deposit)});
  }

  IdempotencyKey key() { return IdempotencyKey("k" + std::to_string(++keys_)); }
  static ProductDefined share(const std::string& name) {
    return {ProductId(name), Quantity::whole(1), Price::parse("0.01"), 1, one_cent};
  }
  static SubscriptionTerms terms(std::int64_t leverage = 1) {
    return {Ratio::whole(1), Ratio::whole(leverage), {}, {}, false, true};
  }

  void limit_open_positions(std::int64_t most) {
    limits_.open_positions_max = most;
    rig.submit(ChangeLimits{key(), OperatorId("ada"), limits_});
  }

  // Returns the rule by which the input was denied, or an empty text.
  std::string submit(Message input) {
    const std::size_t before = rig.all<CommandDenied>().size();
    rig.submit(std::move(input));
    const auto denials = rig.all<CommandDenied>();
    settle();
    return denials.size() == before ? "" : std::string(denials.back().rule.text());
  }

  void price(const std::string& name, const std::string& text, const char* rate = nullptr) {
    rig.advance(ns_per_ms);
    scenario::Market& market = rig.market[ProductId(name)] = {Price::parse(text), Price::parse("0.01")};
    if (rate) market.rate = ExchangeRate{Price::parse(rate), "test", rig.now};
    const MarkCaptured mark{ProductId(name), market.mark, "test", rig.now, {}, market.rate};
    rig.host().watches().see({&mark, 1});
    settle();
  }

  // The subscription is named like its product.
  AddSubscription subscription(const char* product, std::int64_t capital, std::int64_t leverage = 1) {
    return {key(), SubscriptionId(product), ann, source, ProductId(product), Money::whole(capital), terms(leverage)};
  }
  void signal(const std::string& product, std::int8_t direction, const char* stop = "0.001") {
    rig.submit(SendSignal{key(), source, ProductId(product), {direction}, Ratio::parse(stop)});
    settle();
  }
  std::string book(const AccountFact& fact) { return submit(BookFact{key(), OperatorId("ada"), fact}); }
  std::string withdraw(const char* amount, bool immediate) {
    return submit(WithdrawFunds{key(), ann, Money::parse(amount), immediate});
  }
  void restart() {
    rig.restart();
    rig.host().watch_prices();
  }
  void wait_seconds(std::int64_t seconds) {
    rig.advance(seconds * ns_per_s);
    settle();
  }

  // Returns the state of the named subscription.
  const Subscription::State& of(const std::string& name) { return rig.state<Subscription>(name); }
  const Investor::State& investor() { return rig.state<Investor>("ann"); }
  std::string position(const std::string& name) { return of(name).position.text(); }
  std::string paid() const { return rig.last<WithdrawalSettled>().paid.text(); }
  // Returns the code of the rule by which the latest intent was released (ended unfilled), or an empty string.
  std::string released_for() const {
    const auto releases = rig.all<IntentReleased>();
    return releases.empty() ? "" : std::string(releases.back().rule.text());
  }
  std::ptrdiff_t alerts(const char* rule) const {
    return std::ranges::count(rig.all<AlertTriggered>(), RuleId(rule), &AlertTriggered::rule);
  }

  // Checks that the investor's copy of each subscription is exact, that no entity failed, and that the journal replays.
  void check_books() {
    for (const auto& [name, holding] : investor().holdings) {
      const Subscription::State& own = rig.state<Subscription>(name.text());
      CAPTURE(name.text());
      CHECK(holding.stake.cash == own.cash);
      CHECK(holding.buffer == own.buffer);
      CHECK(holding.stake.position == own.position);
      CHECK(position_of(own.lots) == own.position);
      CHECK(holding.stake.foreign.value_or(ForeignCash{}).net() == own.foreign.value_or(ForeignCash{}).net());
    }
    CHECK(rig.all<EntityRestarted>().empty());
    CHECK(Laws(rig).replay_differs() == "");
  }

  void fill(const ClientOrderId& order, Quantity quantity) {
    const ProductId product = rig.venue.orders().at(order).command.batch.product;
    ExecutionReported trade = rig.venue.fill(order, quantity, rig.market[product].mark, 1, rig.now);
    trade.fee += commission;
    rig.submit(trade);
  }

  // Lets the broker, deadlines and price watches act until nothing more happens.
  void settle() {
    for (Offset end = 0; end != rig.journal().end(rig.shard());) {
      end = rig.journal().end(rig.shard());
      rig.advance(0);
      for (Message& input : rig.host().reached()) rig.submit(std::move(input));
      for (const Message& effect : std::exchange(rig.to_venue, {})) perform(effect);
      for (const ClientOrderId& id : rig.venue.open_orders()) {
        const scenario::HandVenue::Order& order = rig.venue.orders().at(id);
        if (order.command.batch.kind == BatchKind::stop) continue;
        if (!unfilled.contains(std::string(order.command.batch.product.text()))) fill(id, order.leaves());
      }
    }
  }

 private:
  void perform(const Message& effect) {
    if (const auto* order = get_if<OrderCommanded>(&effect)) {
      if (is_dry_run) return void(rig.submit(OrderSendReported{order->order, SendOutcome::refused_locally, "DRY_RUN: not sent"}));
      rig.venue.take(*order);
      rig.submit(OrderSendReported{order->order, SendOutcome::sent, ""});
      const bool rejects = rejected.contains(std::string(order->batch.product.text()));
      rig.submit(rejects ? rig.venue.reject(order->order, rig.now, "halted") : rig.venue.accept(order->order, rig.now));
    } else if (const auto* cancel = get_if<OrderCancelCommanded>(&effect)) {
      rig.submit(rig.venue.cancel(cancel->order, rig.now));
    } else if (const auto* request = get_if<VenueStateRequested>(&effect)) {
      rig.submit(with_adjustments(rig.venue.state(*request, rig.now), *request));
    }
  }

  VenueStateReported with_adjustments(VenueStateReported state, const VenueStateRequested& request) const {
    std::map<ProductId, Quantity> positions;
    for (const VenuePosition& listed : state.positions) positions[listed.product] = rig.venue.position(listed.product);
    for (const VenuePosition& change : request.adjustments) positions[change.product] += change.quantity;
    state.cash = balance;
    if (trades_move_balance)
      for (const ExecutionReported& trade : rig.venue.state({}, rig.now).executions)
        *state.cash -=
            notional(trade.last_price, trade.side == Side::buy ? trade.last_quantity : -trade.last_quantity) + trade.fee;
    state.positions.clear();
    for (const auto& [product, quantity] : positions)
      if (quantity != Quantity{}) state.positions.push_back({product, quantity});
    return state;
  }

  RiskLimits limits_;
  int keys_ = 0;
};

}  // namespace tally::account
