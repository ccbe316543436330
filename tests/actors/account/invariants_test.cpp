// Tests of the invariants of the treasury and the netting book, and of the holds that a broken invariant causes.
#include "actors/host/shard/invariant_watch.hpp"
#include "tests/actors/account/pooled_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

const InvariantBroken finding{"a sum adds up", {{EntityKind::investor, Symbol("ann")}, {EntityKind::investor, Symbol("bob")}}};

template <class State>
struct Corruption {
  const char* names;  // a part of the invariant's text
  void (*apply)(State&);
};

template <class State>
void check_corruptions(const State& valid, std::initializer_list<Corruption<State>> corruptions) {
  REQUIRE(std::string(broken_invariant(valid)) == "");
  for (const Corruption<State>& corruption : corruptions) {
    State state = valid;
    corruption.apply(state);
    const std::string broken(broken_invariant(state));
    CAPTURE(broken, corruption.names);
    CHECK(broken.find(corruption.names) != std::string::npos);
  }
}

std::uint64_t request_resume(PooledAccount& account, const TradingScope& scope = {}) {
  REQUIRE(account.submit(RequestRearm{account.key(), OperatorId("ada"), "checked", scope}) == "");
  return account.rig.last<RearmRequested>().request;
}

std::string confirm_resume(PooledAccount& account, std::uint64_t request) {
  return account.submit(ConfirmRearm{account.key(), OperatorId("ada"), request});
}

}  // namespace

TEST_CASE("Each wrong sum, counter or index in the treasury breaks an invariant") {
  PooledAccount account;
  account.join("ann", 10'000);
  account.join("bob", 20'000);
  account.deposit("manager", 100);
  const FeeTerms fee{FactKind::management_fee, Ratio::parse("0.02"), InvestorId("manager"), {}, {}, 12};
  REQUIRE(account.submit(SetFeeTerms{account.key(), OperatorId("ada"), {fee}}) == "");
  account.signal("ann", 1);
  for (int day = 0; day < 3; ++day) {
    account.rig.advance(ns_per_day);
    account.price("100");
  }
  REQUIRE(account.treasury().subscriptions[0].payable > Money{});

  using State = TreasuryState;
  static const ProductId product("P");
  static const InvestorId ann("ann"), bob("bob");
  check_corruptions<State>(
      account.treasury(),
      {{"is indexed", [](State& s) { std::swap(s.account_index[ann], s.account_index[bob]); }},
       {"is indexed", [](State& s) { s.subscription_index.begin()->second = 9; }},
       {"is indexed", [](State& s) { s.accounts[0].subscriptions.push_back(s.subscriptions[1].subscription); }},
       {"is indexed", [](State& s) { s.markets[product].holders.begin()->second.investor = 1; }},
       {"subscriptions' positions", [](State& s) { s.accounts[0].positions[product] += Quantity::whole(1); }},
       {"subscriptions' positions", [](State& s) { s.accounts[1].positions[product] = Quantity::whole(1); }},
       {"holders are counted", [](State& s) { ++s.markets[product].open; }},
       {"foreign cash", [](State& s) { s.subscriptions[0].foreign.cash = one_cent; }},
       {"buffer", [](State& s) { s.accounts[0].buffer = -one_cent; }},
       {"a payable of", [](State& s) { s.fees.balances[ann].payables.begin()->second += one_cent; }},
       {"a payable of", [](State& s) { s.subscriptions[0].payable -= one_cent; }},
       {"a receivable of", [](State& s) { s.accounts[2].unpaid += one_cent; }},
       {"a receivable of", [](State& s) { s.fees.balances[ann].lines[0].balance.recipient = bob; }},
       {"debtors", [](State& s) { s.accounts[1].cash = -one_cent; }},
       {"debtors", [](State& s) { s.insolvent.insert(0); }},
       {"a payout", [](State& s) { s.payouts[ann].request.investor = bob; }},
       {"open sales", [](State& s) { s.plans.rebalances[1].open_sales = 1; }},
       {"open facts", [](State& s) { s.facts.open.insert(7); }},
       {"bookings", [](State& s) { s.bookings.serials.clear(); }},
       {"holders are counted; no investor's buffer", [](State& s) {
          ++s.markets[product].open;
          s.accounts[0].buffer = -one_cent;
        }}});
}

TEST_CASE("Each wrong allocation in a netting book breaks an invariant") {
  PooledAccount account;
  account.join("ann", 10'000);
  account.deposit("bob", 20'000);
  AddSubscription copy = account.subscription("bob", 20'000);
  copy.source = SignalSourceId("ann");
  REQUIRE(account.submit(copy) == "");
  account.broker_fills = false;
  account.signal("ann", 1);
  account.submit(
      account.rig.venue.fill(account.rig.venue.open_orders().at(0), Quantity::whole(30), Price::whole(100), 1, account.rig.now));

  using State = NettingBook::State;
  const State& book = account.rig.state<NettingBook>("P");
  REQUIRE(book.open.at(0).filled == 30);
  check_corruptions<State>(book, {{"each fill", [](State& s) { s.undivided.emplace_back(); }},
                                  {"one shared batch", [](State& s) { s.open.resize(s.open.size() + 1, Batch(s.open[0])); }},
                                  {"has been counted", [](State& s) { --s.shared.formed; }},
                                  {"no more than its members", [](State& s) { s.open[0].filled = s.open[0].weight + 1; }},
                                  {"no more than its members", [](State& s) { s.ended.emplace_back().filled = 1; }},
                                  {"one allocation", [](State& s) { s.open[0].shares.pop_back(); }},
                                  {"each intent once", [](State& s) { s.open[0].members[1] = s.open[0].members[0]; }},
                                  {"lots fit", [](State& s) { ++s.open[0].members[0].lots; }},
                                  {"more than its intent", [](State& s) { s.open[0].shares[0].allotted = 101; }},
                                  {"sum of its members' lots", [](State& s) { ++s.open[0].weight; }},
                                  {"allocations add up", [](State& s) { ++s.open[0].shares[0].allotted; }},
                                  {"both sides", [](State& s) { --s.open[0].filled, ++s.open[0].crossed; }},
                                  {"members' costs", [](State& s) { s.open[0].cost.notional += one_cent; }},
                                  {"allocations add up", [](State& s) {
                                     Batch& stop = s.protection.emplace().orders.emplace_back().batch = s.open[0];
                                     ++stop.filled;
                                   }}});
}

TEST_CASE("A payout that already waits is held by a broken invariant, and is paid when the account is resumed") {
  PooledAccount account;
  account.balance = Money{};
  account.reconcile();
  account.balance = Money::whole(1'000);
  account.deposit("ann", 1'000);
  account.broker_responds = false;
  REQUIRE(account.withdraw("ann", "300") == "");
  account.submit(finding);
  account.broker_responds = true;
  account.submit(account.rig.venue.state(account.rig.last<VenueStateRequested>(), account.rig.now));
  account.reconcile();
  CHECK(account.rig.last<PayoutHeld>().rule == RuleId("INVARIANT_BROKEN"));
  CHECK(account.paid("ann") == Money{});

  CHECK(confirm_resume(account, request_resume(account)) == "");
  CHECK(account.paid("ann") == Money::whole(300));
  account.check_replay();
}

TEST_CASE("Only a resume of the whole account that follows the newest finding ends the hold") {
  PooledAccount account;
  account.join("ann", 1'000);
  account.deposit("ann", 500);
  account.submit(finding);
  const AlertTriggered alert = account.rig.last<AlertTriggered>();
  CHECK(alert.subject == "investor/ann");
  CHECK(alert.text.starts_with("The invariant 'a sum adds up' is broken in investor/ann and 1 more"));

  const TradingScope of_ann{ScopeKind::investor, Symbol("ann")};
  account.submit(HaltTrading{account.key(), OperatorId("ada"), "drill", of_ann});
  CHECK(confirm_resume(account, request_resume(account, of_ann)) == "");
  CHECK(account.withdraw("ann", "100") == "INVARIANT_BROKEN");

  const std::uint64_t request = request_resume(account);
  account.submit(finding);
  CHECK(confirm_resume(account, request) == "REARM_NOT_REQUESTED");
  CHECK(account.withdraw("ann", "100") == "INVARIANT_BROKEN");
  CHECK(confirm_resume(account, request_resume(account)) == "");
  CHECK(account.withdraw("ann", "100") == "");
}

TEST_CASE("A flatten, a loss limit and a closing exit while an invariant is broken") {
  PooledAccount account;
  for (const char* name : {"ann", "bob", "cy"}) {
    account.deposit(name, 10'000);
    AddSubscription add = account.subscription(name, 10'000);
    if (name == std::string_view("bob")) add.loss_limit = Money::whole(9'500);
    REQUIRE(account.submit(add) == "");
    account.signal(name, 1);
    REQUIRE(account.of(name).position == Quantity::whole(100));
  }
  account.submit(finding);
  account.submit(
      FlattenPositions{account.key(), OperatorId("ada"), "drill", {ScopeKind::investor, Symbol("ann")}, {SubscriptionId("ann")}});
  account.price("90");
  account.submit(CloseInvestor{account.key(), OperatorId("ada"), InvestorId("cy")});
  for (const char* name : {"ann", "bob", "cy"}) {
    CAPTURE(name);
    CHECK(account.of(name).position == Quantity{});
    CHECK(account.paid(name) == Money{});
  }
  confirm_resume(account, request_resume(account));
  CHECK(account.paid("bob") == Money::whole(9'000));
  CHECK(account.paid("cy") == Money::whole(9'000));
}

TEST_CASE("Only the last check of a cascade is a finding, and one message lists all entities with the same one") {
  const ShardCore core(Symbol("acme"));
  const EntityRef ann = finding.entities[0], bob = finding.entities[1];
  InvariantWatch watch;
  const auto findings = [&] { return watch.take_findings(core, {}); };
  watch.note({ann, "a sum adds up"});
  watch.expect_step(ann);
  CHECK(findings().empty());

  for (const EntityRef& entity : {bob, ann}) watch.note({entity, "a sum adds up"});
  const std::vector<Message> recorded = findings();
  REQUIRE(recorded.size() == 1);
  CHECK(std::get<InvariantBroken>(recorded[0]).entities == finding.entities);

  watch.expect_step(ann);
  watch.note({ann, {}, true});
  CHECK(findings().empty());  // a deferred check restores nothing
  watch.note({watch.take_deferred(), {}});
  CHECK(std::holds_alternative<InvariantsRestored>(findings().at(0)));
  watch.note({ann, "a sum adds up"});
  CHECK(std::holds_alternative<InvariantBroken>(findings().at(0)));
}
