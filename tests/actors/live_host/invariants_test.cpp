// Tests of a live shard whose entities' states are corrupted on purpose.
#include <mutex>

#include "actors/host/deterministic/verify.hpp"
#include "actors/host/live/node.hpp"
#include "actors/investor/investor.hpp"
#include "actors/programs.hpp"
#include "actors/subscription/subscription.hpp"
#include "actors/treasury/treasury.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

const Symbol account_name("acme");
const ProductId product("P");
const OperatorId ada("ada");

// The account's program, which lets a test reach the newest cell of each entity.
class ExposedProgram final : public Program {
 public:
  std::unique_ptr<AnyCell> make_cell(const EntityRef& entity) const override {
    auto cell = account_program().make_cell(entity);
    const std::lock_guard lock(mutex_);
    cells_[entity] = cell.get();
    return cell;
  }
  std::unique_ptr<Routing> routing(Symbol shard) const override { return account_program().routing(shard); }
  std::uint32_t routes_version() const override { return account_program().routes_version(); }

  template <class E>
  typename E::State& state(Symbol key) {
    const std::lock_guard lock(mutex_);
    return const_cast<typename E::State&>(cells_.at({E::kind, key})->template state_of<E>());
  }

 private:
  mutable std::mutex mutex_;
  mutable std::map<EntityRef, AnyCell*> cells_;
};

// Ann and Bob each follow a source of their own name, and have 1,000 in free cash. The broker fills every order at 100.
class LiveAccount {
 public:
  LiveAccount() {
    start();
    send(AccountConfigured{AccountId(account_name), {}, "USD", one_cent});
    send(ProductDefined{product, Quantity::whole(1), Price::parse("0.01"), 1, one_cent});
    RiskLimits limits;
    limits.position_max = limits.order_quantity_max = Quantity::whole(1'000'000);
    limits.order_notional_max = limits.gross_notional_max = limits.daily_loss_max = Money::whole(100'000'000);
    limits.leverage_max = Ratio::whole(100);
    limits.drawdown_max = Ratio::whole(1);
    limits.open_positions_max = 3;
    send(ChangeLimits{key(), ada, limits});
    const SubscriptionTerms terms{Ratio::whole(1), Ratio::whole(1), {}, {}, true, true};
    for (const char* name : {"ann", "bob"}) {
      send(DepositFunds{key(), InvestorId(name), Money::whole(11'000)});
      send(AddSubscription{key(), SubscriptionId(name), InvestorId(name), SignalSourceId(name), product, Money::whole(10'000),
                           terms});
    }
    settle();
  }

  // A new node takes over the journal. Each cascade ends with a snapshot if `keeps_states`, so a corruption survives.
  void start(bool keeps_states = false) {
    node_.reset();
    node_ = std::make_unique<Node>("n1", journal, std::make_shared<TimeAuthority>(TimeAuthority::Mode::backtest));
    node_->time().set(now_);
    ShardOptions options;
    options.shard = account_name;
    options.program = &program_;
    if (keeps_states) options.snapshot_every = 1;
    options.capture = [this](const Message& input, std::vector<Message>& captured) {
      if (std::holds_alternative<SendSignal>(input))
        captured.emplace_back(MarkCaptured{product, Price::whole(100), "test", now_, {}});
    };
    options.effect = [this, &node = *node_](const Entry&, const Event& event, Port) { respond(node, event.body); };
    options.told = [this](const Entry& entry) {
      if (std::holds_alternative<InvariantBroken>(entry.events.front().body) && !std::exchange(has_found_, true))
        found.set_value();
    };
    node_->start_shard(options);
    settle();
  }

  IdempotencyKey key() { return IdempotencyKey("k" + std::to_string(++keys_)); }
  void send(Message input) { node_->submit(account_name, {std::move(input)}, "test"); }
  void settle() { node_->settle(); }
  void deposit(const std::string& name) { send(DepositFunds{key(), InvestorId(name), Money::whole(1)}); }
  void withdraw(const char* name) { send(WithdrawFunds{key(), InvestorId(name), Money::whole(100)}); }
  void signal(const char* name, std::int8_t direction) {
    send(SendSignal{key(), SignalSourceId(name), product, {direction}, Ratio::parse("0.001")});
  }
  void resume() {
    send(RequestRearm{key(), ada, "checked"});
    settle();
    send(ConfirmRearm{key(), ada, all<RearmRequested>().back().request});
  }

  // The state may be changed, because nothing is under way.
  template <class E>
  typename E::State& state(std::string_view name) {
    settle();
    return program_.state<E>(Symbol(name));
  }
  Quantity position(const char* name) { return state<Subscription>(name).position; }

  template <class M>
  std::vector<M> all() {
    settle();
    std::vector<M> events;
    for_each_entry(*journal, account_name, 1, journal->end(account_name), [&](const Entry& entry) {
      for (const Event& event : entry.events)
        if (const auto* body = get_if<M>(&event.body)) events.push_back(*body);
    });
    return events;
  }
  std::vector<AlertTriggered> alerts() {
    auto raised = all<AlertTriggered>();
    std::erase_if(raised, [](const AlertTriggered& alert) { return alert.rule != RuleId("INVARIANT_BROKEN"); });
    return raised;
  }
  std::size_t payouts() { return all<WithdrawalSettled>().size(); }

  const std::shared_ptr<MemoryJournal> journal = std::make_shared<MemoryJournal>();
  std::promise<void> found;  // by the first InvariantBroken

 private:
  void respond(Node& node, const Message& effect) {
    if (const auto* request = get_if<VenueStateRequested>(&effect)) {
      VenueStateReported report;
      report.request = request->request;
      report.account = request->account;
      report.complete = true;
      if (held_ != Quantity{}) report.positions.push_back({product, held_});
      node.submit(account_name, {report}, "venue");
    }
    const auto* order = get_if<OrderCommanded>(&effect);
    if (!order) return;
    held_ += order->side == Side::buy ? order->quantity : -order->quantity;
    ExecutionReported fill;
    fill.order = order->order;
    fill.account = order->account;
    fill.venue_order = VenueOrderId(order->order.text());
    fill.execution = ExecutionId(order->order.text());
    fill.type = ExecutionType::trade;
    fill.product = product;
    fill.side = order->side;
    fill.last_quantity = fill.cumulative_quantity = order->quantity;
    fill.last_price = Price::whole(100);
    node.submit(account_name, {fill}, "venue");
  }

  const Time now_{1'704'153'600 * ns_per_s};
  int keys_ = 0;
  Quantity held_;
  bool has_found_ = false;
  ExposedProgram program_;
  std::unique_ptr<Node> node_;  // last, because its threads use the other members
};

}  // namespace

TEST_CASE("A broken invariant holds the very next entry and payout but no exit, until the account is resumed") {
  LiveAccount account;
  account.signal("ann", 1);
  REQUIRE(account.position("ann") == Quantity::whole(100));
  REQUIRE(account.alerts().empty());

  account.state<Investor>("bob").buffer += one_cent;
  account.deposit("bob");
  account.withdraw("ann");
  account.signal("bob", 1);
  account.signal("ann", 0);
  const AlertTriggered alert = account.alerts().at(0);
  CHECK(alert.severity == Severity::critical);
  CHECK(alert.text.starts_with("The invariant 'the buffer is the sum of its shares' is broken in investor/bob"));
  CHECK(account.all<PayoutHeld>().at(0).rule == RuleId("INVARIANT_BROKEN"));
  CHECK(account.all<RiskRejected>().at(0).rule == RuleId("INVARIANT_BROKEN"));
  CHECK(account.payouts() == 0);
  CHECK(account.position("bob") == Quantity{});
  CHECK(account.position("ann") == Quantity{});

  account.resume();
  account.deposit("bob");
  account.withdraw("bob");
  account.signal("bob", 1);
  CHECK(account.payouts() == 1);
  CHECK(account.position("bob") == Quantity::whole(100));
  CHECK(account.alerts().size() == 1);
}

TEST_CASE("The holds survive a takeover that repairs the state, and the journal still replays") {
  LiveAccount account;
  ++account.state<Treasury>("acme").markets[product].open;
  account.deposit("bob");
  REQUIRE(account.alerts().at(0).subject == "treasury/acme");

  account.start();
  CHECK(account.all<InvariantsRestored>().size() == 1);
  account.withdraw("ann");
  account.signal("ann", 1);
  CHECK(account.payouts() == 0);
  CHECK(account.position("ann") == Quantity{});

  account.resume();
  account.withdraw("ann");
  CHECK(account.payouts() == 1);
  CHECK(verify_replay(account_program(), *account.journal, account_name, account.journal->end(account_name)).equal());
}

TEST_CASE("An accepted finding raises no alert after a restart, but another invariant of the same entity does") {
  LiveAccount account;
  account.start(true);
  ++account.state<Treasury>("acme").markets[product].open;
  account.deposit("bob");
  account.resume();
  account.settle();
  account.start(true);
  REQUIRE(account.state<Treasury>("acme").markets[product].open == 1);
  account.withdraw("ann");
  CHECK(account.payouts() == 1);
  CHECK(account.alerts().size() == 1);

  account.state<Treasury>("acme").subscriptions[0].foreign.cash = one_cent;
  account.deposit("bob");
  account.withdraw("ann");
  CHECK(account.alerts().size() == 2);
  CHECK(account.payouts() == 1);
}

TEST_CASE("The deferred check of a large treasury runs by itself, and always before a withdrawal") {
  LiveAccount account;
  for (int i = 0; i < 100; ++i) account.deposit("investor-" + std::to_string(i));
  account.send(AdvanceTransfer{account.key(), ada, 1});  // runs the pending check, which would race with the next line
  ++account.state<Treasury>("acme").markets[product].open;
  account.deposit("bob");
  SECTION("by itself") { REQUIRE(account.found.get_future().wait_for(std::chrono::seconds(60)) == std::future_status::ready); }
  account.withdraw("ann");
  CHECK(account.payouts() == 0);
  CHECK(account.alerts().size() == 1);
}
