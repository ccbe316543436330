// Tests of the margin close-out (forced liquidation), from the triggering price to the exit, and of the operator's standing
// instructions that enable close-outs and protective stops.
#include "actors/treasury/protection/close_out.hpp"

#include <random>

#include "tests/actors/account/pooled_account.hpp"
#include "tests/support/seed_rotation.hpp"

using namespace tally;
using namespace tally::account;

namespace {

// Cy has 20,000. Bob's deposit is large enough that the account as a whole meets the broker's margin requirement.
struct GuardedPool : PooledAccount {
  explicit GuardedPool(std::int64_t leverage = 1) {
    deposit("bob", 1'000'000);
    join("cy", 20'000, leverage);
    REQUIRE(submit(close_out(true)).empty());
  }
  SetInstructions close_out(bool on) { return {key(), OperatorId("ada"), {}, on}; }
  SetInstructions stop(const char* multiple) {
    return {key(), OperatorId("ada"), {{SignalSourceId("cy"), Ratio::parse(multiple)}}};
  }
  bool holds(const char* name = "cy") { return of(name).position != Quantity{}; }
  const StandingInstructions& in_force() { return treasury().instructions.in_force; }
};

}  // namespace

TEST_CASE("A close-out warns once at 75 % of the required margin, liquidates below 50 %, and withdraws no cash") {
  struct Case {
    std::int64_t leverage;
    std::int8_t direction;
    const char *quiet, *warned, *last, *closed;
  };
  const Case row = GENERATE(Case{1, -1, "114.28", "114.29", "133.33", "133.34"}, Case{2, 1, "80", "79.99", "66.67", "66.66"});
  GuardedPool account(row.leverage);
  account.signal("cy", row.direction);
  account.price(row.quiet);
  CHECK(account.alerts("EQUITY_LOW") == 0);
  for (const char* price : {row.warned, row.quiet, row.last}) {
    account.price(price);
    CHECK(account.alerts("EQUITY_LOW") == 1);
  }
  account.price("100");
  account.price(row.last);
  CHECK(account.alerts("EQUITY_LOW") == 2);
  CHECK(account.holds());

  account.price(row.closed);
  CHECK_FALSE(account.holds());
  CHECK(account.alerts("CLOSED_OUT") == 1);
  CHECK(account.rig.last<MarginUpdated>().by == OperatorId("ada"));
  CHECK(account.paid("cy") == Money{});
  account.signal("cy", row.direction);
  CHECK_FALSE(account.holds());
  CHECK(account.submit(account.change("cy", {SubscriptionField::active})).empty());
  account.signal("cy", row.direction);
  CHECK(account.holds());
  account.check_replay();
}

TEST_CASE("A close-out uses total equity and the leverage limit at entry, and keeps fully paid positions") {
  GuardedPool account(3);
  account.join("ann", 1'000);
  account.signal("ann", 1);
  account.signal("cy", 1);
  account.submit(SetInvestorCeiling{account.key(), OperatorId("ada"), InvestorId("cy"), Ratio::whole(1)});
  account.deposit("cy", 5'000);
  account.price("75");
  CHECK(investor_margins(account.treasury()).at(0).requirement == Money::whole(15'000));
  CHECK(account.holds());
  account.withdraw("cy", "3000");
  CHECK_FALSE(account.holds());
  account.price("1");
  CHECK(account.holds("ann"));
}

TEST_CASE("A close-out happens only if an operator has enabled it, and no signal or halt cancels its exit") {
  GuardedPool account;
  account.submit(account.close_out(false));
  account.signal("cy", -1);
  account.price("140");
  CHECK(account.rig.all<MarginUpdated>().empty());
  account.broker_fills = false;
  account.submit(HaltTrading{account.key(), OperatorId("ada"), "drill"});
  account.submit(account.close_out(true));
  account.signal("cy", -1);
  account.submit(account.rig.venue.cancel(account.rig.venue.open_orders().at(0), account.rig.now));
  account.broker_fills = true;
  for (const char* price : {"141", "142"}) account.price(price);
  CHECK_FALSE(account.holds());
  CHECK(account.alerts("CLOSED_OUT") == 1);
}

TEST_CASE("A long position financed by other investors' cash is closed out even at a leverage limit of 1") {
  GuardedPool account;
  account.broker_trades(300, 100);
  REQUIRE(account.assign("cy", Price::whole(100)).empty());
  account.price("67");
  CHECK(account.holds());
  account.price("66");
  CHECK_FALSE(account.holds());
}

TEST_CASE("A close-out deactivates a group as a whole") {
  GuardedPool account;
  const ProductId other("Q");
  account.submit(ProductDefined{other, Quantity::whole(1), Price::parse("0.01"), 1, one_cent});
  account.deposit("dee", 10'000);
  REQUIRE(account
              .submit(AddGroup{account.key(),
                               GroupId("g"),
                               InvestorId("dee"),
                               SignalSourceId("dee"),
                               {account.product, other},
                               Money::whole(10'000),
                               1,
                               account.subscription("dee", 1).terms})
              .empty());
  account.signal("dee", -1);
  for (int second = 0; second < 3; ++second) account.price("100");
  REQUIRE(account.holds("g.P"));
  account.price("140");
  CHECK_FALSE(account.holds("g.P"));
  CHECK_FALSE(account.of("g.Q").terms.active);
  CHECK(pooled_cash(account.rig.state<Investor>("dee")) == account.solvency("dee").equity);
}

TEST_CASE("In live trading, a price jump causes a close-out only after a later price and a reconciliation") {
  GuardedPool account;
  account.submit(ShardStarted{"node", "test", account.rig.now, 0, newest_rules, true});
  account.signal("cy", -1);
  account.price("1000");
  account.reconcile();
  CHECK(account.alerts("CLOSE_OUT_WAITING") == 1);
  for (const char* price : {"101", "170", "171"}) account.price(price);
  CHECK(account.holds());
  account.reconcile();
  CHECK_FALSE(account.holds());
  account.check_replay();
}

TEST_CASE("On the live clock, a gap that resembles a small split delays the close-out briefly to check the broker's position") {
  GuardedPool account(3);
  account.submit(ShardStarted{"node", "test", account.rig.now, 0, newest_rules, true});
  account.signal("cy", 1);
  const Time before_gap = account.rig.now + 1;
  account.price("75");
  REQUIRE(account.holds());
  CHECK(account.alerts("CLOSE_OUT_WAITING") == 1);
  SECTION("the position is unchanged") {
    account.reconcile();
    CHECK_FALSE(account.holds());
  }
  SECTION("the broker does not report it") {
    account.broker_responds = false;
    account.rig.advance(60 * ns_per_s);
    account.price("74");
    CHECK_FALSE(account.holds());
  }
  SECTION("it has split 4 for 3") {
    account.rig.venue.trade_behind_our_back(account.product, Quantity::whole(200));
    account.reconcile();
    account.rig.advance(120 * ns_per_s);
    for (const char* price : {"74", "75"}) account.price(price);
    const AccountFact split{
        .kind = FactKind::split, .effective_at = before_gap, .product = account.product, .new_shares = 4, .old_shares = 3};
    REQUIRE(account.submit(BookFact{account.key(), OperatorId("ada"), split}).empty());
    account.price("76");
    CHECK(account.of("cy").position == Quantity::whole(800));
    CHECK(account.rig.last<MarginUpdated>().status == MarginStatus::sufficient);
  }
  account.check_replay();
}

TEST_CASE("A close-out values futures, options and foreign shares by their multiplier, strike and exchange rate") {
  GuardedPool account;
  const ProductId product("Q");
  ProductDefined defined{product, Quantity::whole(1), Price::parse("0.01"), 10, one_cent};
  const Time expiry = account.rig.now + 30 * ns_per_day;
  const auto show = [&](const char* price, const char* rate = "2") {
    account.rig.advance(ns_per_s);
    scenario::Market& market = account.rig.market[product] = {Price::parse(price), Price::parse("0.01")};
    if (!defined.currency.empty()) market.rate = ExchangeRate{Price::parse(rate), "test", account.rig.now};
    const MarkCaptured mark{product, market.mark, "test", account.rig.now, {}, market.rate};
    account.rig.host().watches().see({&mark, 1});
    account.price(price);  // sets the broker's fill price
  };
  // Dee invests 20,000 at a price of 100.
  const auto enter = [&](std::int8_t direction, std::int64_t leverage) {
    account.submit(defined);
    show("100");
    account.deposit("dee", 20'000);
    AddSubscription add = account.subscription("dee", 20'000, leverage);
    add.product = product;
    account.submit(add);
    account.submit(SendSignal{account.key(), add.source, product, {direction}, Ratio::parse("0.001")});
    return account.of("dee").position.text();
  };
  const auto holds_at = [&](const char* price, const char* rate = "2") {
    show(price, rate);
    return account.holds("dee");
  };
  SECTION("a long future") {  // 20,000 + 800 (p - 100) < 800 p / 8
    defined.contract = ContractTerms{ContractKind::future, expiry};
    defined.margin = MarginTerms{Money::whole(50)};
    REQUIRE(enter(1, 4) == "80");
    CHECK(holds_at("85.72"));
    CHECK_FALSE(holds_at("85.71"));
  }
  SECTION("a written call") {  // 20,000 - 40 (p - 100) < 40 (400 + p) / 2
    defined.contract = ContractTerms{ContractKind::call, expiry, account.product, Price::whole(400)};
    REQUIRE(enter(-1, 1) == "-4");
    CHECK(holds_at("266.66"));
    CHECK_FALSE(holds_at("266.67"));
  }
  SECTION("a written put") {  // 20,000 - 50 (p - 100) < 50 x 400 / 2
    defined.contract = ContractTerms{ContractKind::put, expiry, account.product, Price::whole(400)};
    REQUIRE(enter(-1, 1) == "-5");
    CHECK(holds_at("300"));
    CHECK_FALSE(holds_at("300.01"));
  }
  SECTION("a bought option is paid in full") {
    defined.contract = ContractTerms{ContractKind::call, expiry, account.product, Price::whole(400)};
    REQUIRE(enter(1, 1) == "20");
    CHECK(holds_at("0.01"));
  }
  SECTION("a short in euros, whose rate rises") {  // 20,000 - 100 x 20 r < 100 x 120 r / 2
    defined.currency = "EUR";
    REQUIRE(enter(-1, 1) == "-10");
    CHECK(holds_at("120", "2.5"));
    CHECK_FALSE(holds_at("120", "2.51"));
  }
  CHECK(account.alerts("CLOSED_OUT") == (account.holds("dee") ? 0 : 1));
  account.check_replay();
}

TEST_CASE("If longs and shorts cancel out, a jump waits for an operator's confirmation") {
  GuardedPool account;
  const bool by_stop = GENERATE(false, true);
  account.submit(ShardStarted{"node", "test", account.rig.now, 0, newest_rules, true});
  account.submit(account.close_out(!by_stop));
  account.join("ann", 20'000);
  account.signal("ann", 1);
  if (by_stop) account.submit(account.stop("100"));
  account.signal("cy", -1);
  for (const char* price : {"170", "171"}) account.price(price);
  account.reconcile();
  account.price("172");
  CHECK(account.holds());
  CHECK(account.submit(ConfirmPrice{account.key(), OperatorId("ada"), account.product}).empty());
  account.price("173");
  CHECK_FALSE(account.holds());
}

TEST_CASE("An operator can confirm a price for which a close-out still waits after the reconciliation") {
  GuardedPool account;
  const bool has_drift = GENERATE(false, true);
  account.submit(ShardStarted{"node", "test", account.rig.now, 0, newest_rules, true});
  account.signal("cy", -1);
  if (has_drift) account.rig.venue.trade_behind_our_back(account.product, Quantity::whole(-1));
  account.price("170");
  account.reconcile();
  if (has_drift) account.price("171");
  REQUIRE(account.alerts("CLOSED_OUT") == 0);
  CHECK(account.submit(ConfirmPrice{account.key(), OperatorId("ada"), account.product}).empty());
  account.price("172");
  CHECK(account.alerts("CLOSED_OUT") == 1);
  CHECK_FALSE(account.holds());
  account.check_replay();
}

TEST_CASE("A price from before the entry's fill triggers no close-out") {
  GuardedPool account(3);
  account.broker_fills = false;
  account.signal("cy", -1);
  account.rig.advance(ns_per_s);
  account.submit(
      account.rig.venue.fill(account.rig.venue.open_orders().at(0), Quantity::whole(600), Price::whole(80), 1, account.rig.now));
  CHECK(account.rig.all<MarginUpdated>().empty());
  account.price("99");
  CHECK(account.alerts("CLOSED_OUT") == 1);
}

TEST_CASE("Standing instructions need an operator and valid levels, and loosening them needs a second operator's approval") {
  GuardedPool account;
  CHECK(account.submit(SetInstructions{account.key(), {}, {}, false}) == "OPERATOR_MISSING");
  for (const char* multiple : {"-1", "101"}) CHECK(account.submit(account.stop(multiple)) == "INSTRUCTION_OUT_OF_RANGE");
  for (const char* level : {"0", "0.8", "50"})
    CHECK(account.submit(SetInstructions{account.key(), OperatorId("ada"), {}, true, Ratio::parse(level)}) ==
          "INSTRUCTION_OUT_OF_RANGE");

  account.submit(SetTransferPolicy{account.key(), OperatorId("ada"), {true, Money{}}});
  SetInstructions first = account.stop("1");
  account.submit(first);
  for (const SetInstructions& weaker : {account.stop("2"), account.stop("0"), account.close_out(false)}) {
    const StandingInstructions before = account.in_force();
    account.submit(weaker);
    CHECK(account.in_force() == before);
    account.submit(AdvanceTransfer{account.key(), OperatorId("max"), account.rig.last<TransferUpdated>().transfer.number});
    CHECK(account.in_force() != before);
  }
  CHECK(account.submit(first).empty());
  CHECK(account.in_force() == StandingInstructions{});
  first.close_out = true;
  CHECK(account.submit(first) == "KEY_REUSED");
  account.check_replay();
}

TEST_CASE("With a leverage up to 3, bars up to 10 % and a fill within 5 %, a close-out leaves no negative equity",
          "[histories]") {
  for (const std::uint64_t seed : seed_rotation::history_seeds(150)) {
    INFO("seed " << seed);
    std::mt19937 random(seed);
    const auto draw = [&](unsigned count) { return static_cast<std::int64_t>(random() % count); };
    const std::int64_t leverage = 1 + draw(3);
    const std::int8_t direction = leverage > 1 && draw(2) == 0 ? 1 : -1;
    GuardedPool account(leverage);
    account.signal("cy", direction);
    account.broker_fills = false;
    std::int64_t cents = 10'000;
    const auto move_against = [&](std::int64_t basis_points) {
      cents -= direction * cents * basis_points / 10'000;
      account.price(Price::from_units(cents * Price::parse("0.01").units()).text().c_str());
      REQUIRE(virtual_capital(account.of("cy"), account.rig.market[account.product].mark) >= Money{});
    };
    while (account.rig.venue.open_orders().empty()) move_against(draw(3) == 0 ? 1'000 : draw(2'001) - 1'000);
    account.broker_fills = true;
    move_against(500);
    REQUIRE_FALSE(account.holds());
    REQUIRE(account.solvency("bob").available == Money::whole(1'000'000));
  }
}
