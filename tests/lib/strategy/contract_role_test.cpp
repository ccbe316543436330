// Tests of ContractRole, the state machine that maps a strategy's signals on an underlying to futures or options. They cover
// single steps, and invariants over random histories of intents, rolls, rejections and restarts.
#include <rapidcheck.h>

#include <algorithm>
#include <map>

#include "strategy/engine/contract_role.hpp"
#include "strategy/engine/intent.hpp"
#include "messages/message.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using namespace tally::strategy;

namespace {

const ProductId es("ES"), december("ES-2013-12-20"), march("ES-2014-03-21"), june("ES-2014-06-20");
constexpr Time noon{1'387'000'000 * ns_per_s};

Time minute(std::int64_t number) { return noon + number * 60 * ns_per_s; }

StrategyIntent intent_at(std::int64_t at, int direction) {
  StrategyIntent intent;
  intent.strategy = SignalSourceId("trend");
  intent.version = 1;
  intent.role = "main";
  intent.product = es;
  intent.anchor_closed_at = minute(at);
  intent.direction = {static_cast<std::int8_t>(direction)};
  intent.rule = direction > 0 ? "long" : direction < 0 ? "short" : "exit";
  intent.evidence = {{"close", "1800"}};
  if (direction != 0) intent.stop_loss_ratio = Ratio::parse("0.01");
  return intent;
}

InstrumentResolved resolved(Time at, ProductId contract) {
  InstrumentResolved found;
  found.underlying = es;
  found.at = at;
  found.instrument = contract.text();
  return found;
}

InstrumentRejected rejected(Time at) {
  InstrumentRejected none;
  none.underlying = es;
  none.at = at;
  none.rule_id = RuleId("CHAIN_INCOMPLETE");
  return none;
}

// A model account whose subscriptions follow signals with a delay. The role's state is folded from the recorded events.
struct Account {
  struct Held {
    std::int8_t position = 0, wanted = 0;
    bool working() const { return position != wanted; }
  };

  explicit Account(int subscriptions = 1) {
    role.underlying = es;
    for (int i = 0; i < subscriptions; ++i) {
      Subscriber one;
      one.subscription = SubscriptionId("sub-" + std::to_string(i));
      one.investor = InvestorId("ann");
      one.product = es;
      subscribers.push_back(one);
    }
    held.resize(subscribers.size());
  }

  template <class M>
  void record(const M& fact) {
    recorded.push_back(fact);
    evolve(role, fact);
  }
  void refresh() {
    for (std::size_t i = 0; i < held.size(); ++i) subscribers[i].flat = held[i].position == 0 && !held[i].working();
  }
  // The role as another node would recover it after a failover.
  ContractRole recovered_role() const {
    ContractRole fresh;
    fresh.underlying = es;
    for (const Message& fact : recorded)
      visit_message(
          [&]<class M>(const M& body) {
            if constexpr (requires { evolve(fresh, body); }) evolve(fresh, body);
          },
          fact);
    return fresh;
  }

  void deliver(const StrategyIntent& intent) {
    const SendSignal signal = signal_of(intent);
    const auto [known, is_new] =
        keys.emplace(std::pair(std::string(signal.product.text()), std::string(signal.key.text())), signal.direction.value);
    CHECK(known->second == signal.direction.value);  // a real account would deny it with KEY_REUSED
    if (!is_new) return;
    for (std::size_t i = 0; i < held.size(); ++i)
      if (subscribers[i].product == signal.product) held[i].wanted = signal.direction.value;
    signals.push_back(std::string(signal.product.text()) + ' ' + std::to_string(signal.direction.value));
  }
  void deliver(const ChangeSubscription& change) {
    for (std::size_t i = 0; i < held.size(); ++i) {
      if (subscribers[i].subscription != change.subscription) continue;
      // A real account would deny it with POSITION_OPEN.
      CHECK((subscribers[i].flat || subscribers[i].product == *change.product));
      subscribers[i].product = *change.product;
    }
  }

  // Takes one step, or returns false if there is none. `resolved_contract` is the contract resolver's result.
  bool step(const std::optional<ProductId>& resolved_contract, const ContractOutlook& outlook = {}) {
    refresh();
    const ContractStep next = next_step(role, subscribers, outlook);
    if (const auto* choose = std::get_if<ChooseContract>(&next)) {
      if (resolved_contract)
        record(resolved(choose->at, *resolved_contract));
      else
        record(rejected(choose->at));
    } else if (const auto* define = std::get_if<DefineContract>(&next)) {
      ProductDefined product;
      product.product = define->contract;
      record(product);
    } else if (const auto* move = get_if<ChangeSubscription>(&next)) {
      deliver(*move);
      record(*move);
    } else if (const auto* send = std::get_if<EmitContractSignal>(&next)) {
      deliver(send->intent);
      record(send->intent);
    } else {
      return false;
    }
    return true;
  }
  void run_steps(const std::optional<ProductId>& resolved_contract, const ContractOutlook& outlook = {}) {
    for (int steps = 0; step(resolved_contract, outlook); ++steps) REQUIRE(steps < 100);
  }
  void fill() {
    for (Held& one : held) one.position = one.wanted;
  }

  ContractRole role;
  std::vector<Subscriber> subscribers;
  std::vector<Held> held;
  std::vector<Message> recorded;
  std::map<std::pair<std::string, std::string>, int> keys;
  std::vector<std::string> signals;
};

using Signals = std::vector<std::string>;

int drawn(int from, int to) { return *rc::gen::resize(rc::kNominalSize, rc::gen::inRange(from, to + 1)); }

}  // namespace

TEST_CASE("An entry goes to the selected contract once every subscription has moved to it") {
  Account account(2);
  account.record(intent_at(1, 1));
  account.run_steps(december);
  CHECK(account.signals == Signals{"ES-2013-12-20 1"});
  CHECK(account.subscribers[0].product == december);
  CHECK(account.subscribers[1].product == december);
  const auto& entry_intent = std::get<StrategyIntent>(account.recorded.back());
  CHECK(entry_intent.rule == "long");
  CHECK(entry_intent.stop_loss_ratio == Ratio::parse("0.01"));
  CHECK(entry_intent.evidence.back().value == "ES-2013-12-20");
}

TEST_CASE("A roll exits the old contract, waits until all are flat, and repeats the signal in the next contract") {
  Account account(2);
  account.record(intent_at(1, -1));
  account.run_steps(december);
  account.fill();
  account.record(resolved(minute(900), march));
  account.run_steps(march);
  CHECK(account.signals == Signals{"ES-2013-12-20 -1", "ES-2013-12-20 0"});
  account.held[0].position = 0;  // only one of the two subscriptions has exited
  account.run_steps(march);
  CHECK(account.signals.size() == 2);
  account.fill();
  account.run_steps(march, {false, false});  // the next contract has no price yet
  CHECK(account.signals.size() == 2);
  account.run_steps(march);
  CHECK(account.signals.back() == "ES-2014-03-21 -1");
  const auto& again = std::get<StrategyIntent>(account.recorded.back());
  CHECK(again.rule == "roll");
  CHECK(again.stop_loss_ratio == Ratio::parse("0.01"));
  CHECK(again.anchor_closed_at == minute(900));
}

TEST_CASE("An exit during a roll cancels the entry in the next contract") {
  Account account;
  account.record(intent_at(1, 1));
  account.run_steps(december);
  account.fill();
  account.record(resolved(minute(900), march));
  account.run_steps(march);
  account.record(intent_at(901, 0));
  account.fill();
  account.run_steps(march);
  CHECK(account.signals == Signals{"ES-2013-12-20 1", "ES-2013-12-20 0"});
}

TEST_CASE("If no contract is found, nothing is opened and an existing position is kept until its contract ends") {
  Account account;
  account.record(intent_at(1, 1));
  account.run_steps({});
  CHECK(account.signals.empty());
  account.record(intent_at(2, 0));
  account.record(intent_at(3, 1));
  account.run_steps(december);
  account.fill();
  account.record(rejected(minute(900)));
  account.run_steps({});
  CHECK(account.signals == Signals{"ES-2013-12-20 1"});
  account.run_steps({}, {true, true});
  CHECK(account.signals == Signals{"ES-2013-12-20 1", "ES-2013-12-20 0"});
  CHECK(account.role.interrupted);  // so the roller keeps looking for a contract
  account.record(intent_at(1'000, 0));
  CHECK_FALSE(account.role.interrupted);
}

TEST_CASE("A reversal that finds no contract closes the position") {
  Account account;
  account.record(intent_at(1, 1));
  account.run_steps(december);
  account.fill();
  account.record(intent_at(2, -1));
  account.run_steps({});
  CHECK(account.signals == Signals{"ES-2013-12-20 1", "ES-2013-12-20 0"});
}

TEST_CASE("A reversal within the selected contract is one signal") {
  Account account;
  account.record(intent_at(1, 1));
  account.run_steps(december);
  account.fill();
  account.record(intent_at(2, -1));
  account.run_steps(december);
  CHECK(account.signals == Signals{"ES-2013-12-20 1", "ES-2013-12-20 -1"});
}

TEST_CASE("Contracts are distinguished from products by their names") {
  CHECK(is_contract_of(es, december));
  CHECK(is_contract_of(ProductId("TWX"), ProductId("TWX-2014-06-21-C-72.5")));
  CHECK_FALSE(is_contract_of(es, es));
  CHECK_FALSE(is_contract_of(ProductId("BTC"), ProductId("BTC-USD")));
  CHECK_FALSE(is_contract_of(es, ProductId("ESX-2013-12-20")));
  CHECK_FALSE(is_contract_of(es, ProductId("ES-2013-12-201")));
}

TEST_CASE("In any order of events, a subscription holds at most one contract, steps are idempotent, and the target is reached") {
  REQUIRE(rc::check([] {
    Account account(drawn(1, 3));
    const std::vector<ProductId> contracts{december, march, june};
    std::size_t selected = 0;
    int target = 0;
    const int events = drawn(1, 40);
    for (int at = 1; at <= events; ++at) {
      switch (drawn(0, 5)) {
        case 0: {
          const int next = drawn(-1, 1);
          if (next != target) account.record(intent_at(at, next));
          target = next;
          break;
        }
        case 1:  // the next contract is selected, so a role with a position must roll
          selected = std::min(selected + 1, contracts.size() - 1);
          if (account.role.told.value != 0 && account.role.contract != contracts[selected])
            account.record(resolved(minute(at) + ns_per_ms, contracts[selected]));
          break;
        case 2:
          if (account.role.told.value != 0) account.record(rejected(minute(at) + ns_per_ms));
          break;
        case 3:
          account.fill();
          break;
        case 4: {  // one subscription is filled
          Account::Held& one = account.held[static_cast<std::size_t>(drawn(0, static_cast<int>(account.held.size()) - 1))];
          one.position = one.wanted;
          break;
        }
        default:
          account.role = account.recovered_role();  // failover
      }
      const int steps = drawn(0, 8);
      for (int i = 0; i < steps; ++i) {
        const ContractRole before = account.role;
        if (!account.step(drawn(0, 5) == 0 ? std::nullopt : std::optional(contracts[selected]))) break;
        if (drawn(0, 3) == 0 && !std::holds_alternative<InstrumentRejected>(account.recorded.back()) &&
            !std::holds_alternative<InstrumentResolved>(account.recorded.back())) {
          account.role = before;  // the step took effect, but the role lost its state and repeats it
          account.recorded.pop_back();
          RC_ASSERT(account.step(contracts[selected]));
        }
      }
      std::optional<ProductId> held;
      for (std::size_t i = 0; i < account.held.size(); ++i) {
        if (account.held[i].position == 0) continue;
        RC_ASSERT((!held || *held == account.subscribers[i].product));
        held = account.subscribers[i].product;
      }
    }
    if (target == 0)
      account.record(intent_at(events + 1, 1)), target = 1;
    else
      account.record(intent_at(events + 1, target = -target));
    for (int i = 0; i < 4; ++i) {
      account.run_steps(contracts[selected]);
      account.fill();
    }
    for (std::size_t i = 0; i < account.held.size(); ++i) {
      RC_ASSERT(account.subscribers[i].product == contracts[selected]);
      RC_ASSERT(account.held[i].position == target);
    }
  }));
}
