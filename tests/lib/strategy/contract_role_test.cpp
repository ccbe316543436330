// A role that trades contracts, step by step, and what holds for every history of wishes, rolls, rejections and restarts.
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

StrategyIntent said(std::int64_t at, int direction) {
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

// An account with some subscriptions, of which each does what signals want after a while; and the role, folded from what is
// recorded.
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
  // What the role would do if somebody else took over now.
  ContractRole taken_over() const {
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

  void hear(const StrategyIntent& intent) {
    const SendSignal signal = signal_of(intent);
    const auto [known, is_new] =
        keys.emplace(std::pair(std::string(signal.product.text()), std::string(signal.key.text())), signal.direction.value);
    CHECK(known->second == signal.direction.value);  // else the account denies it: KEY_REUSED
    if (!is_new) return;
    for (std::size_t i = 0; i < held.size(); ++i)
      if (subscribers[i].product == signal.product) held[i].wanted = signal.direction.value;
    signals.push_back(std::string(signal.product.text()) + ' ' + std::to_string(signal.direction.value));
  }
  void hear(const ChangeSubscription& change) {
    for (std::size_t i = 0; i < held.size(); ++i) {
      if (subscribers[i].subscription != change.subscription) continue;
      CHECK((subscribers[i].flat || subscribers[i].product == *change.product));  // else POSITION_OPEN
      subscribers[i].product = *change.product;
    }
  }

  // One step; false where there is none. `answer` is the resolver's.
  bool step(const std::optional<ProductId>& answer, const ContractOutlook& outlook = {}) {
    refresh();
    const ContractStep next = next_step(role, subscribers, outlook);
    if (const auto* choose = std::get_if<ChooseContract>(&next)) {
      if (answer)
        record(resolved(choose->at, *answer));
      else
        record(rejected(choose->at));
    } else if (const auto* define = std::get_if<DefineContract>(&next)) {
      ProductDefined product;
      product.product = define->contract;
      record(product);
    } else if (const auto* move = std::get_if<ChangeSubscription>(&next)) {
      hear(*move);
      record(*move);
    } else if (const auto* say = std::get_if<SayDirection>(&next)) {
      hear(say->intent);
      record(say->intent);
    } else {
      return false;
    }
    return true;
  }
  void go_on(const std::optional<ProductId>& answer, const ContractOutlook& outlook = {}) {
    for (int steps = 0; step(answer, outlook); ++steps) REQUIRE(steps < 100);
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

TEST_CASE("An opening goes to the contract that is meant, once everybody trades it") {
  Account account(2);
  account.record(said(1, 1));
  account.go_on(december);
  CHECK(account.signals == Signals{"ES-2013-12-20 1"});
  CHECK(account.subscribers[0].product == december);
  CHECK(account.subscribers[1].product == december);
  const auto& opening = std::get<StrategyIntent>(account.recorded.back());
  CHECK(opening.rule == "long");
  CHECK(opening.stop_loss_ratio == Ratio::parse("0.01"));
  CHECK(opening.evidence.back().value == "ES-2013-12-20");
}

TEST_CASE("A roll leaves the old contract, waits until nobody holds it, and says the same in the next") {
  Account account(2);
  account.record(said(1, -1));
  account.go_on(december);
  account.fill();
  account.record(resolved(minute(900), march));
  account.go_on(march);
  CHECK(account.signals == Signals{"ES-2013-12-20 -1", "ES-2013-12-20 0"});
  account.held[0].position = 0;  // one of two
  account.go_on(march);
  CHECK(account.signals.size() == 2);
  account.fill();
  account.go_on(march, {false, false});  // nobody knows a price of the next one so far
  CHECK(account.signals.size() == 2);
  account.go_on(march);
  CHECK(account.signals.back() == "ES-2014-03-21 -1");
  const auto& again = std::get<StrategyIntent>(account.recorded.back());
  CHECK(again.rule == "roll");
  CHECK(again.stop_loss_ratio == Ratio::parse("0.01"));
  CHECK(again.anchor_closed_at == minute(900));
}

TEST_CASE("An exit while a role is between two contracts opens nothing any more") {
  Account account;
  account.record(said(1, 1));
  account.go_on(december);
  account.fill();
  account.record(resolved(minute(900), march));
  account.go_on(march);
  account.record(said(901, 0));
  account.fill();
  account.go_on(march);
  CHECK(account.signals == Signals{"ES-2013-12-20 1", "ES-2013-12-20 0"});
}

TEST_CASE("Where no contract is found nothing is opened, and what is held stays until it ends") {
  Account account;
  account.record(said(1, 1));
  account.go_on({});
  CHECK(account.signals.empty());
  account.record(said(2, 0));
  account.record(said(3, 1));
  account.go_on(december);
  account.fill();
  account.record(rejected(minute(900)));
  account.go_on({});
  CHECK(account.signals == Signals{"ES-2013-12-20 1"});
  account.go_on({}, {true, true});
  CHECK(account.signals == Signals{"ES-2013-12-20 1", "ES-2013-12-20 0"});
  CHECK(account.role.interrupted);  // so the roller keeps looking for a contract
  account.record(said(1'000, 0));
  CHECK_FALSE(account.role.interrupted);
}

TEST_CASE("A reversal that finds no contract closes what is held") {
  Account account;
  account.record(said(1, 1));
  account.go_on(december);
  account.fill();
  account.record(said(2, -1));
  account.go_on({});
  CHECK(account.signals == Signals{"ES-2013-12-20 1", "ES-2013-12-20 0"});
}

TEST_CASE("A reversal in the contract that is still meant is one signal") {
  Account account;
  account.record(said(1, 1));
  account.go_on(december);
  account.fill();
  account.record(said(2, -1));
  account.go_on(december);
  CHECK(account.signals == Signals{"ES-2013-12-20 1", "ES-2013-12-20 -1"});
}

TEST_CASE("Contracts are told from products by their names") {
  CHECK(is_contract_of(es, december));
  CHECK(is_contract_of(ProductId("TWX"), ProductId("TWX-2014-06-21-C-72.5")));
  CHECK_FALSE(is_contract_of(es, es));
  CHECK_FALSE(is_contract_of(ProductId("BTC"), ProductId("BTC-USD")));
  CHECK_FALSE(is_contract_of(es, ProductId("ESX-2013-12-20")));
  CHECK_FALSE(is_contract_of(es, ProductId("ES-2013-12-201")));
}

TEST_CASE(
    "Whatever comes when, nobody holds two contracts, a step taken twice changes nothing, and in the end all hold what is "
    "wished") {
  REQUIRE(rc::check([] {
    Account account(drawn(1, 3));
    const std::vector<ProductId> contracts{december, march, june};
    std::size_t meant = 0;
    int wish = 0;
    const int events = drawn(1, 40);
    for (int at = 1; at <= events; ++at) {
      switch (drawn(0, 5)) {
        case 0: {
          const int next = drawn(-1, 1);
          if (next != wish) account.record(said(at, next));
          wish = next;
          break;
        }
        case 1:  // the next one is meant, and a role that holds something is looked at
          meant = std::min(meant + 1, contracts.size() - 1);
          if (account.role.told.value != 0 && account.role.contract != contracts[meant])
            account.record(resolved(minute(at) + ns_per_ms, contracts[meant]));
          break;
        case 2:
          if (account.role.told.value != 0) account.record(rejected(minute(at) + ns_per_ms));
          break;
        case 3:
          account.fill();
          break;
        case 4: {  // one of them
          Account::Held& one = account.held[static_cast<std::size_t>(drawn(0, static_cast<int>(account.held.size()) - 1))];
          one.position = one.wanted;
          break;
        }
        default:
          account.role = account.taken_over();  // somebody else goes on
      }
      const int steps = drawn(0, 8);
      for (int i = 0; i < steps; ++i) {
        const ContractRole before = account.role;
        if (!account.step(drawn(0, 5) == 0 ? std::nullopt : std::optional(contracts[meant]))) break;
        if (drawn(0, 3) == 0 && !std::holds_alternative<InstrumentRejected>(account.recorded.back()) &&
            !std::holds_alternative<InstrumentResolved>(account.recorded.back())) {
          account.role = before;  // recorded, and nobody remembers: the same step again
          account.recorded.pop_back();
          RC_ASSERT(account.step(contracts[meant]));
        }
      }
      std::optional<ProductId> held;
      for (std::size_t i = 0; i < account.held.size(); ++i) {
        if (account.held[i].position == 0) continue;
        RC_ASSERT(!held || *held == account.subscribers[i].product);
        held = account.subscribers[i].product;
      }
    }
    if (wish == 0)
      account.record(said(events + 1, 1)), wish = 1;
    else
      account.record(said(events + 1, wish = -wish));
    for (int i = 0; i < 4; ++i) {
      account.go_on(contracts[meant]);
      account.fill();
    }
    for (std::size_t i = 0; i < account.held.size(); ++i) {
      RC_ASSERT(account.subscribers[i].product == contracts[meant]);
      RC_ASSERT(account.held[i].position == wish);
    }
  }));
}
