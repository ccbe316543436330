// Tests of rotation groups, which share one pool of capital and a limited number of position slots among many products.
#include "tests/actors/groups/multi_product_account.hpp"

using namespace tally;
using account::MultiProductAccount;

namespace {

class Rotation : public MultiProductAccount {
 public:
  const GroupId group{"g"};

  Rotation() : MultiProductAccount(31'000) {
    for (const char* name : {"A", "B", "C", "D"}) submit(share(name));
    closes({"55", "21", "99", "10.2"});
    REQUIRE(submit(command()) == "");
  }

  AddGroup command(const char* name = "g", const char* id = "add") {
    const std::vector products{ProductId("A"), ProductId("B"), ProductId("C"), ProductId("D")};
    AddGroup add{IdempotencyKey(id), GroupId(name), ann, source, products, Money::whole(30'000), 2, terms()};
    add.timing.exit_wait_ms = 60'000;
    return add;
  }
  ChangeGroup change() { return {key(), group, ann}; }
  void closes(const std::vector<std::string>& prices) {
    for (std::size_t i = 0; i < prices.size(); ++i) price(std::string(1, static_cast<char>('A' + i)), prices[i]);
  }
  // Sends the signals of one time step, in order. "A1 B0 C-" means long A, flat B and short C.
  void step(const std::string& signals) {
    for (std::size_t at = 0; at < signals.size(); at += 3)
      signal(signals.substr(at, 1), static_cast<std::int8_t>(signals[at + 1] == '-' ? -1 : signals[at + 1] - '0'));
    wait_seconds(1);
  }
  std::string positions() {
    std::string text;
    for (const std::string name : {"A", "B", "C", "D"})
      if (position("g." + name) != "0") text += (text.empty() ? "" : ", ") + name + ' ' + position("g." + name);
    return text;
  }
  std::string pool() { return investor().groups.at(group).pool.text(); }
};

}  // namespace

TEST_CASE("Q2: a group with two slots rotates its whole capital, whatever the order of a time step's signals") {
  const bool exits_first = GENERATE(true, false);
  Rotation account;
  struct Row {
    std::vector<std::string> closes;
    const char *exits, *entries, *equity, *capital, *positions, *cash;
  };
  for (const Row& row : {Row{{"55", "21", "99", "10.2"}, "", "A1 B1 ", "30000", "15000", "A 272, B 714", "46"},
                         Row{{"61", "20", "104", "10.3"}, "B0 ", "C1 ", "30918", "14326", "A 272, C 137", "78"},
                         Row{{"58", "23", "103", "11.4"}, "A0 C0 ", "B1 D1 ", "29965", "14982.5", "B 651, D 1314", "12.4"}}) {
    account.closes(row.closes);
    account.step(exits_first ? std::string(row.exits) + row.entries : std::string(row.entries) + row.exits);
    CHECK(group_equity(account.investor(), account.group).text() == row.equity);
    CHECK(account.rig.last<CapitalAllotted>().amount.text() == row.capital);
    CHECK(account.positions() == row.positions);
    CHECK(account.pool() == row.cash);
  }
  CHECK(withdrawable(account.investor(), one_cent) == Money::whole(1'000));
  account.check_books();
}

TEST_CASE("An entry's capital is capped by the group's equity at current prices, and open positions are not resized") {
  Rotation account;
  account.step("A1");
  account.price("A", "27.5");
  account.step("B1");
  CHECK(account.rig.last<CapitalAllotted>().amount == Money::whole((15'040 + 272 * 55 / 2) / 2));
  CHECK(account.positions() == "A 272, B 536");
}

TEST_CASE("Without a free slot the later entry is released, and a denied entry frees its slot and capital") {
  Rotation account;
  account.step("D1 A1 B1");
  CHECK(account.positions() == "A 272, D 1470");
  CHECK(account.released_for() == "NO_FREE_SLOT");

  account.limit_open_positions(1);
  account.step("D0 B1");
  CHECK(account.positions() == "A 272");
  CHECK(account.pool() == "15040");
  account.limit_open_positions(2);
  account.step("C1");
  CHECK(account.positions() == "A 272, C 151");
  account.check_books();
}

TEST_CASE("Entries wait for a partly filled exit, also across a restart") {
  Rotation account;
  account.step("A1 B1");
  account.unfilled = {"B"};
  account.step("B0 C1");
  account.fill(account.rig.venue.open_orders().at(0), Quantity::whole(700));
  account.rig.restart();
  account.rig.host().watch_prices();
  account.wait_seconds(5);
  CHECK(account.positions() == "A 272, B 14");

  account.unfilled.clear();
  account.settle();
  CHECK(account.positions() == "A 272, C 151");
  account.check_books();
}

TEST_CASE("A rejected exit keeps its slot, so the waiting entry is released at the deadline") {
  Rotation account;
  account.step("A1 B1");
  account.rejected = {"B"};
  account.step("B0 C1");
  CHECK(account.of("g.C").slot->status == SlotStatus::requested);
  account.wait_seconds(60);
  CHECK(account.of("g.C").slot->status == SlotStatus::free);
  CHECK(std::ranges::count(account.rig.all<IntentReleased>(), RuleId("NO_FREE_SLOT"), &IntentReleased::rule) == 1);
  CHECK(account.alerts("GROUP_EXIT_UNFILLED") == 1);

  account.rejected.clear();
  account.wait_seconds(64);
  CHECK(account.positions() == "A 272");
  CHECK(account.pool() == "15040");
}

TEST_CASE("A halt during the wait for an exit cancels the entry, although trading resumes before the exit fills") {
  Rotation account;
  account.step("A1 B1");
  account.unfilled = {"B"};
  account.step("B0 C1");
  REQUIRE(account.submit(HaltTrading{account.key(), OperatorId("ada"), "test"}) == "");
  REQUIRE(account.submit(RequestRearm{account.key(), OperatorId("ada"), "test"}) == "");
  REQUIRE(account.submit(ConfirmRearm{account.key(), OperatorId("eve"), 1}) == "");
  account.unfilled.clear();
  account.wait_seconds(2);
  CHECK(account.positions() == "A 272");
  CHECK(account.pool() == "15040");
}

TEST_CASE("A flat signal withdraws a request, and a reversal exits before it requests a slot again") {
  Rotation account;
  account.step("A1 A0 B1");
  CHECK(account.positions() == "B 714");
  account.price("B", "42");
  account.step("B-");
  CHECK(account.positions() == "B -535");  // half of 44,994
  account.check_books();
}

TEST_CASE("Only an immediate withdrawal uses a group's cash pool, and it sells positions only for the remainder") {
  Rotation account;
  account.step("A1");
  CHECK(account.withdraw("1000.01", false) == "INSUFFICIENT_CASH");
  CHECK(account.submit(account.subscription("D", 1'001)) == "INSUFFICIENT_CASH");
  CHECK(account.withdraw("11040", true) == "");
  CHECK(account.pool() == "5000");
  CHECK(account.positions() == "A 272");
  CHECK(account.withdraw("5550", true) == "");
  CHECK(account.paid() == "5550");
  CHECK(account.pool() == "0");
  CHECK(account.positions() == "A 262");
  account.check_books();
}

TEST_CASE("A dividend that arrives after the exit returns to the pool") {
  Rotation account;
  account.step("A1");
  AccountFact dividend{FactKind::dividend, account.rig.now, ProductId("A")};
  dividend.per_unit = Money::whole(1);
  dividend.pay_at = account.rig.now + 100 * ns_per_s;
  REQUIRE(account.book(dividend) == "");
  account.step("A0");
  CHECK(account.pool() == "30000");
  account.wait_seconds(100);
  CHECK(account.pool() == "30272");
}

TEST_CASE("A group's capital, slots, activity and products can be changed") {
  Rotation account;
  account.submit(MultiProductAccount::share("E"));
  account.price("E", "10");
  CHECK(account.submit(ChangeGroup{account.key(), GroupId("other"), account.ann}) == "UNKNOWN_GROUP");
  ChangeGroup change = account.change();
  change.capital = Money::whole(-30'001);
  CHECK(account.submit(change) == "INSUFFICIENT_FREE_CASH");
  change.capital = Money::whole(-18'000);
  change.slots = 3;
  change.products = {ProductId("E")};
  for (int retry = 0; retry < 2; ++retry) CHECK(account.submit(change) == "");
  account.step("E1");
  CHECK(account.position("g.E") == "400");

  change = account.change();
  change.active = false;
  CHECK(account.submit(change) == "");
  account.step("E0 A1");
  CHECK(account.released_for() == "INACTIVE");
  CHECK(account.pool() == "12000");
  change = account.change();
  change.active = change.by_investor = true;
  CHECK(account.submit(change) == "OPERATOR_REQUIRED");
}

TEST_CASE("A group may have more than 500 slots") {
  Rotation account;
  ChangeGroup more_slots = account.change();
  more_slots.slots = 501;
  CHECK(account.submit(more_slots) == "");
}

TEST_CASE("A bad group command is denied and changes nothing") {
  Rotation account;
  const auto denial = [&](auto edit) {
    AddGroup command = account.command("h", "other");
    command.capital = Money::whole(1'000);
    edit(command);
    return account.submit(command);
  };
  CHECK(denial([](AddGroup& c) { c.group = GroupId("g"); }) == "GROUP_EXISTS");
  CHECK(denial([](AddGroup& c) { c.key = IdempotencyKey("add"); }) == "KEY_REUSED");
  CHECK(denial([](AddGroup& c) { c.products.clear(); }) == "NAME_MISSING");
  CHECK(denial([](AddGroup& c) { c.products.emplace_back("A"); }) == "GROUP_OUT_OF_RANGE");
  CHECK(denial([](AddGroup& c) { c.group = GroupId(std::string(62, 'x')); }) == "GROUP_OUT_OF_RANGE");
  CHECK(denial([](AddGroup& c) { c.slots = 0; }) == "GROUP_OUT_OF_RANGE");
  CHECK(denial([](AddGroup& c) { c.capital = Money::whole(1'001); }) == "INSUFFICIENT_CASH");
  CHECK(denial([](AddGroup& c) { c.name_taken = true; }) == "SUBSCRIPTION_TAKEN");
  CHECK(denial([](AddGroup& c) { c.terms.leverage_max = Ratio::whole(2), c.by_investor = true; }) == "CEILING_EXCEEDED");
  CHECK(account.submit(account.command()) == "");  // a retry
  CHECK(account.submit(AllotCapital{account.key(), account.ann, SubscriptionId("g.A"), Money::whole(1)}) == "GROUP_MEMBER");
  CHECK(account.investor().holdings.size() == 4);
  CHECK(account.pool() == "30000");
}

TEST_CASE("One pool serves 500 products, and more can be added") {
  MultiProductAccount account(100'000);
  AddGroup add{account.key(), GroupId("g"), account.ann, account.source, {}, Money::whole(100'000), 10, account.terms()};
  for (int i = 0; i < 500; ++i) {
    const ProductDefined product = MultiProductAccount::share("P" + std::to_string(i));
    account.rig.submit(product);
    account.rig.market[product.product] = {Price::whole(100), Price::parse("0.01")};
    add.products.push_back(product.product);
  }
  REQUIRE(account.submit(add) == "");
  ChangeGroup more{account.key(), add.group, account.ann};
  more.products = {ProductId("Q")};
  CHECK(account.submit(more) == "");
  for (int i = 0; i < 500; i += 40) account.signal("P" + std::to_string(i), 1);
  account.wait_seconds(1);
  for (int i = 0; i < 500; i += 40) CHECK(account.position("g.P" + std::to_string(i)) == (i < 400 ? "100" : "0"));
}

TEST_CASE("The groups of several investors enter in one order") {
  Rotation account;
  AddGroup second = account.command("h");
  second.investor = InvestorId("bob");
  account.submit(DepositFunds{account.key(), second.investor, second.capital});
  REQUIRE(account.submit(second) == "");
  account.unfilled = {"A"};
  account.step("A1");
  REQUIRE(account.rig.venue.open_orders().size() == 1);
  CHECK(account.rig.venue.orders().begin()->second.leaves() == Quantity::whole(2 * 272));
}
