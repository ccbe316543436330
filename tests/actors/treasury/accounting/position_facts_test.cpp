// Tests of splits, deliveries and settlements. Labels such as S1 in the titles name the worked examples that give the numbers.
#include <random>

#include "actors/treasury/facts/fact_validation.hpp"
#include "actors/rules/accounting/position_allocation.hpp"
#include "tests/actors/treasury/accounting/fact_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

Money basis_of(FactAccount& a, const char* name) { return cost_basis(a.of(name).lots, a.of(name).multiplier); }

void make_contract(FactAccount& a, ContractTerms contract, std::int64_t multiplier) {
  contract.expires_at = a.rig.now + 10 * ns_per_day;
  a.terms.contract = contract;
  a.terms.multiplier = multiplier;
  a.configure();
}

}  // namespace

TEST_CASE("S1: a split keeps the cost basis and the equity, and ends the hold after its price jump") {
  FactAccount a;
  a.price("645.57");
  a.hold({{"ann", "60", "588.25"}, {"ann", "40", "646.25"}, {"bob", "-30", "640"}});
  a.price("645.57");
  a.submit(MarkCaptured{a.product, Price::parse("645.57"), "test", a.rig.now, {}});
  const Money equity = a.equity("ann");
  if (GENERATE(false, true)) a.price("92.224285714");  // the split is booked after its first price
  REQUIRE(a.book(a.split(7, 1)).empty());
  CHECK(a.of("ann").position == Quantity::whole(700));
  CHECK(basis_of(a, "bob") == money("-19200"));
  CHECK(abs(a.equity("ann") - equity) < money("0.000001"));
  CHECK(a.treasury().jumps.empty());
  a.price("94.25");
  a.trade("ann", "-500", "94.25");
  CHECK(is_fraction(a.of("ann").realized, 31'110, 7));
  CHECK(a.reverse(1) == "LATER_BOOKING");
  CHECK(a.reconcile());
  a.check_books();
}

TEST_CASE("S2, S3: a reverse split allocates leftover shares by largest remainder, and the broker's report corrects it") {
  FactAccount a;
  a.price("2.13");
  a.hold({{"ann", "127", "2.50"}, {"bob", "58", "2.40"}, {"cy", "-35", "2.20"}, {"dee", "4", "3"}});
  AccountFact split = a.split(1, 10);
  const bool at_once = GENERATE(true, false);
  if (!at_once) REQUIRE(a.book(split).empty());
  const auto cash_of = [&](const char* name, const char* cost) {
    return a.of(name).cash + a.of(name).buffer - Money::whole(FactAccount::capital) + money(cost);
  };
  SECTION("cash in lieu") {
    if (!at_once) split = a.fact(FactKind::cash_in_lieu);
    split.broker_amount = money("8.42");
    REQUIRE(a.book(split).empty());
    CHECK(a.of("cy").position == Quantity::whole(-4));
    CHECK(cash_of("ann", "317.5") == money("-6.39"));
    CHECK(is_fraction(cash_of("cy", "-77"), 1'907, 180));
    CHECK(is_fraction(a.of("dee").realized, -793, 225));
    CHECK(is_fraction(basis_of(a, "cy"), -15'767, 180));
  }
  SECTION("rounded up") {
    split.broker_position = Quantity::whole(16);
    REQUIRE(a.book(split).empty());
    CHECK(a.of("cy").position == Quantity::whole(-3));
    CHECK(cash_of("ann", "317.5") == money("-2.556"));
    CHECK(cash_of("cy", "-77") == money("-4.26"));
    CHECK(cash_of("dee", "12") == money("8.52"));
  }
  CHECK(a.of("ann").position == Quantity::whole(13));
  CHECK(a.reconcile());
  a.check_books();
}

TEST_CASE("A split of fractions takes the broker's position if that is a rounding, also after the split was booked") {
  const auto [reported, booked] = GENERATE(table<const char*, const char*>({{"6.666666667", "6.666666667"},
                                                                            {"6.6667", "6.6667"},
                                                                            {"6", "6"},
                                                                            {"7", "7"},
                                                                            {"6.68", "6.666666666"},
                                                                            {"8", "6.666666666"}}));
  CAPTURE(reported);
  FactAccount a;
  a.terms.lot = Quantity::from_units(1);
  a.configure();
  a.price("10");
  a.hold({{"ann", "15", "10"}, {"bob", "5", "10"}});
  AccountFact split = a.split(1, 3);
  if (GENERATE(false, true)) REQUIRE(a.report(split).empty());
  split.broker_position = Quantity::parse(reported);
  REQUIRE(a.report(split).empty());
  const Quantity ann = a.of("ann").position, bob = a.of("bob").position;
  CHECK(ann + bob == Quantity::parse(booked));
  CHECK(abs(ann - bob - bob - bob) <= Quantity::from_units(3));
  const auto gain = [&](const char* name) { return a.equity(name) - Money::whole(FactAccount::capital); };
  CHECK(abs(gain("ann") - gain("bob") - gain("bob") - gain("bob")) < one_cent);
  a.check_books();
}

TEST_CASE("A dividend on a split's ex-date is per old or per new share, in either order of booking") {
  FactAccount a;
  a.hold({{"ann", "100"}});
  std::vector<AccountFact> facts{a.dividend("1"), a.split(2, 1)};
  facts[0].per_old_share = GENERATE(true, false);
  const Money expected = money(facts[0].per_old_share ? "100" : "200");
  if (GENERATE(true, false)) std::swap(facts[0], facts[1]);
  const std::int64_t delay = GENERATE(0, 1) * ns_per_day;
  for (AccountFact& fact : facts) {
    fact.effective_at = fact.effective_at + delay;
    REQUIRE(a.book(fact).empty());
  }
  a.days(1);
  CHECK(a.got("ann", FactKind::dividend) == expected);
}

TEST_CASE("E1: a future is settled at its expiry without a report, and the broker's price and fee correct that") {
  FactAccount a;
  make_contract(a, {ContractKind::future, {}}, 50);
  a.price("5008");
  a.hold({{"ann", "3", "5000"}, {"dee", "1", "5020.50"}, {"bob", "-1", "4990"}});
  AccountFact expiry = a.fact(FactKind::expiry);
  expiry.effective_at = a.terms.contract->expires_at;
  expiry.price = Price::parse("5010.25");
  expiry.broker_fee = money("6.75");
  const bool announced = GENERATE(true, false);
  if (announced) REQUIRE(a.book(expiry).empty());
  a.days(10);
  CHECK(a.of("bob").position == Quantity{});
  CHECK(a.alerts("EXPIRY_APPROACHING") == 1);
  CHECK(a.alerts("CONTRACT_EXPIRED") == (announced ? 0 : 1));
  REQUIRE(a.book(expiry).empty());
  const Money start = Money::whole(FactAccount::capital);
  CHECK(a.equity("ann") - start == money("1532.4375"));
  CHECK(a.equity("dee") - start == money("-514.1875"));
  CHECK(a.equity("bob") - start == money("-1012.5"));
  a.signal("ann", 1);
  CHECK(a.rig.all<OrderCommanded>().empty());
  CHECK(a.book(a.split(2, 1)) == "PRODUCT_ENDED");
  a.check_books();
}

TEST_CASE("E2: a worthless share is settled at zero although the broker holds nothing") {
  FactAccount a;
  a.hold({{"ann", "500", "1.80"}, {"cy", "-500", "1.10"}});
  REQUIRE(a.book(a.fact(FactKind::delisting)).empty());
  CHECK(a.of("ann").realized == money("-900"));
  CHECK(a.of("cy").realized == money("550"));
  a.check_books();
}

TEST_CASE("O1: options are exercised for both sides if they are in the money by 0.01") {
  FactAccount a;
  const auto [underlying, cash_settled, gain] = GENERATE(table<const char*, bool, const char*>(
      {{"72.40", false, "375"}, {"70.01", false, "-342"}, {"70.009", false, "-345"}, {"72.40", true, "375"}}));
  make_contract(a, {ContractKind::call, {}, a.define("U", underlying), Price::whole(70), cash_settled}, 100);
  a.price("1.15");
  a.join("ann", 1'000);
  a.hold({{"ann", "3", "1.15"}, {"cy", "-1", "1.60"}});
  a.days(10);
  CHECK(a.of("ann").position == Quantity{});
  CHECK(a.equity("ann") == money("1000") + money(gain));
  const bool delivers = !cash_settled && Price::parse(underlying) >= Price::parse("70.01");
  CHECK(a.alerts("DELIVERY_UNAFFORDABLE") == (delivers ? 1 : 0));
  CHECK(a.of("ann.U").position == Quantity::whole(delivers ? 300 : 0));
  if (delivers) {
    CHECK(a.of("ann.U").cash == money("-21000"));
    CHECK(basis_of(a, "ann.U") == money("21345"));
    CHECK(basis_of(a, "cy.U") == money("-7160"));
  }
  CHECK(a.reconcile());
  a.check_books();
}

TEST_CASE("An early assignment is allotted to the writers in whole contracts") {
  FactAccount a;
  make_contract(a, {ContractKind::put, {}, a.define("U", "60"), Price::whole(70)}, 100);
  a.price("10");
  a.hold({{"ann", "1", "10"}, {"cy", "-4", "10"}, {"dee", "-2", "10"}});
  a.submit(MarkCaptured{a.product, Price::whole(20), "test", a.rig.now, {}});
  CHECK(a.treasury().jumps.empty());  // a contract does not split
  AccountFact assignment = a.fact(FactKind::assignment);
  assignment.quantity = Quantity::whole(6);
  CHECK(a.book(assignment) == "FACT_MISMATCH");
  assignment.quantity = Quantity::whole(3);
  REQUIRE(a.book(assignment).empty());
  CHECK(a.of("ann").position == Quantity::whole(1));
  CHECK(a.of("cy.U").position == Quantity::whole(200));
  CHECK(a.of("dee.U").cash == money("-7000"));
  a.check_books();
}

TEST_CASE("A spin-off and a share exchange deliver shares with their part of the cost basis, and keep the equity") {
  FactAccount a;
  const bool spins_off = GENERATE(true, false);
  AccountFact fact = a.split(1, 4);
  fact.kind = spins_off ? FactKind::spin_off : FactKind::share_exchange;
  fact.into = a.define("N", spins_off ? "80" : "400");
  fact.rate = Ratio::parse("0.2");
  a.hold({{"ann", "100"}, {"cy", "-42"}});
  fact.effective_at = a.rig.now;
  REQUIRE(a.book(fact).empty());
  CHECK(a.of("ann").position == Quantity::whole(spins_off ? 100 : 0));
  CHECK(a.of("ann.N").position == Quantity::whole(25));
  CHECK(basis_of(a, "ann.N") == money(spins_off ? "2000" : "10000"));
  CHECK(a.equity("cy") == Money::whole(FactAccount::capital));
  a.check_books();
}

TEST_CASE("For random holders, allocations add up, keep each equity, and ignore an offsetting pair") {
  using namespace tally::accounting;
  for (std::uint64_t seed = 1; seed <= 2'000; ++seed) {
    CAPTURE(seed);
    std::mt19937_64 random(seed);
    const auto draw = [&](std::int64_t least, std::int64_t most) {
      return least + static_cast<std::int64_t>(random() % static_cast<std::uint64_t>(most - least + 1));
    };
    std::vector<FactHolder> holders;
    for (std::int64_t i = draw(1, 6); i > 0; --i)
      holders.push_back({InvestorId("a"), SubscriptionId(std::to_string(9 - i)), Quantity::whole(draw(-500, 500))});
    const Quantity net = net_position(holders);
    const Price close = Price::from_units(draw(1, 90'000) * 10'000'000);
    const AccountFact split{
        .kind = FactKind::split, .effective_at = {}, .price = close, .new_shares = draw(1, 21), .old_shares = draw(1, 21)};
    const PositionAllocation converted = allocate_ratio(split, holders, {});
    Quantity after;
    for (const ConvertedRow& row : converted.rows) {
      after += row.after;
      const Money change = notional(fraction_price(split), row.after) + row.cash + row.residual - notional(close, row.before);
      REQUIRE((abs(change) <= one_cent && sign(row.after) * sign(row.before) >= 0));
    }
    REQUIRE(after ==
            Quantity::whole(static_cast<std::int64_t>(net.units() / 1'000'000'000 * split.new_shares / split.old_shares)));

    const Price per_share = Price::from_units(draw(1, 50'000) * 100'000);
    const AccountFact dividend{
        .kind = FactKind::dividend, .effective_at = {}, .per_unit = notional(per_share, Quantity::whole(1))};
    holders.push_back({InvestorId("b"), SubscriptionId("long"), Quantity::whole(77)});
    holders.push_back({InvestorId("c"), SubscriptionId("short"), Quantity::whole(-77)});
    const CashAllocation paid = allocate_cash(dividend, holders, false, true, {});
    REQUIRE(paid.broker_cash == nearest_unit(notional(per_share, net), one_cent));
    for (const CashRow& row : paid.rows)
      REQUIRE((row.amount() - row.rounding == notional(per_share, row.position) && abs(row.rounding) < one_cent));
  }
}

TEST_CASE("A split is denied if its new shares were traded before its date, or if a holder is unknown") {
  FactAccount a;
  a.hold({{"ann", "100"}});
  const std::vector<FactHolder> unknown_holder{{InvestorId("zed"), {}, Quantity::whole(1)}};
  CHECK(a.submit(BookFact{a.key(), OperatorId("ada"), a.split(2, 1), unknown_holder}) == "UNKNOWN_HOLDER");
  a.days(1);
  TreasuryState state = a.treasury();
  HeldMarket& market = state.markets.at(a.product);
  market.last_jump = PriceJump{Price::whole(100), Price::whole(50), a.rig.now + -2 * ns_per_s};
  market.holders.at(SubscriptionId("ann")).traded_at = a.rig.now + -ns_per_s;
  FactRecord record{a.key(), a.split(2, 1)};
  CHECK(complete_fact(state, record).value().rule == RuleId("SPLIT_DATED_LATE"));
}
