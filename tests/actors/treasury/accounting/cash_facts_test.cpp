// Tests of cash "facts" (payments that are not trades): dividends, funding, borrow fees, interest and charges. Labels such as D1
// in the titles name the worked examples that give the numbers.
#include "tests/actors/treasury/accounting/fact_account.hpp"

using namespace tally;
using namespace tally::account;

TEST_CASE("D1, D3, D4: longs receive a dividend and shorts pay it, whatever the broker's position") {
  FactAccount a;
  SECTION("net long") {
    a.hold({{"ann", "300"}, {"bob", "100"}, {"cy", "-150"}});
    REQUIRE(a.book(a.dividend("0.5")).empty());
    CHECK(a.got("ann", FactKind::dividend) == money("150"));
    CHECK(a.total("bob", FactKind::dividend).from_issuer == money("31.25"));
    CHECK(a.got("cy", FactKind::dividend) == money("-75"));
  }
  SECTION("net zero") {
    a.hold({{"ann", "80"}, {"cy", "-80"}});
    REQUIRE(a.book(a.dividend("1.10", "0.3")).empty());
    CHECK(a.got("ann", FactKind::dividend) == money("88"));
    CHECK(a.rig.last<CashAttributed>().broker_cash == Money{});
  }
  SECTION("net short") {
    a.hold({{"ann", "40"}, {"cy", "-70"}, {"dee", "-33"}});
    REQUIRE(a.book(a.dividend("0.205", "0.15")).empty());
    CHECK(a.got("ann", FactKind::dividend) == money("8.2"));
    CHECK(a.total("cy", FactKind::dividend).cash == money("-14.36"));
    CHECK(is_fraction(a.total("dee", FactKind::dividend).rounding, -33, 20'600));
    CHECK(a.rig.last<CashAttributed>().broker_cash == money("-12.92"));
  }
  CHECK(a.rig.all<OrderCommanded>().empty());
  a.check_books();
}

TEST_CASE("D2: a dividend belongs to the holders at the start of the ex-date, on time or late") {
  FactAccount a;
  a.hold({{"ann", "137"}, {"cy", "-55"}, {"bob", "41"}});
  AccountFact dividend = a.dividend("0.2375", "0.15");
  dividend.effective_at = a.rig.now + ns_per_day;
  dividend.pay_at = a.rig.now + 8 * ns_per_day;
  const BookFact late{a.key(), OperatorId("ada"), dividend, present_holders(a.treasury(), a.product)};
  const bool on_time = GENERATE(true, false);
  if (on_time) REQUIRE(a.book(dividend).empty());
  a.days(1);
  a.hold({{"ann", "-137"}, {"dee", "200"}});
  if (on_time) {
    CHECK(a.of("ann").receivable == money("32.5375"));
    CHECK(a.of("cy").payable == money("13.0625"));
    a.withdraw("ann", "2000000", true);
    CHECK(a.paid("ann") == Money::whole(FactAccount::capital));  // excludes the dividend receivable
  }
  a.days(7);
  if (!on_time) REQUIRE(a.submit(late).empty());
  const CashRow ann = a.total("ann", FactKind::dividend);
  CHECK(std::tie(ann.cash, ann.receivable) == std::tuple(money("29.16"), Money{}));
  CHECK(is_fraction(ann.residual, 317, 71'200));
  CHECK(is_fraction(ann.tax, -30'003, 8'900));
  CHECK(is_fraction(ann.from_issuer, 400'177, 17'800));
  CHECK(is_fraction(a.got("bob", FactKind::dividend), 621'437, 71'200));
  CHECK(a.total("cy", FactKind::dividend).cash == money("-13.07"));
  CHECK(a.got("dee", FactKind::dividend) == Money{});
  CHECK(a.rig.last<CashAttributed>().broker_cash == money("24.83"));
  a.check_books();
}

TEST_CASE(
    "A second report of a dividend books only the broker's rounding, and a larger difference is denied or becomes a drift") {
  FactAccount a;
  a.hold({{"ann", "123"}});
  AccountFact dividend = a.dividend("0.2375");
  REQUIRE(a.book(dividend).empty());
  const std::size_t events = a.ledger_events();
  CHECK(a.book(dividend).empty());
  CHECK(a.ledger_events() == events);
  dividend.broker_amount = money("39.21");
  CHECK(a.book(dividend) == "FACT_MISMATCH");
  a.report(dividend);
  a.report(dividend);
  CHECK(a.cash_drift() == money("10"));
  CHECK(a.alerts("FACT_MISMATCH") == 1);
  CHECK(a.got("ann", FactKind::dividend) == money("29.21"));
  dividend.broker_amount = money("29.22");
  a.report(dividend);
  CHECK(a.cash_drift() == Money{});
  CHECK(a.got("ann", FactKind::dividend) == money("29.22"));
  dividend.per_unit = money("0.5");
  CHECK(a.book(dividend) == "FACT_CONFLICT");
  a.check_books();
}

TEST_CASE("A dividend that the broker reported by its pay date moves to the holders of its ex-date when that becomes known") {
  FactAccount a;
  a.hold({{"ann", "100"}});
  BookFact announced{a.key(), OperatorId("ada"), a.dividend("1"), present_holders(a.treasury(), a.product)};
  announced.fact->pay_at = a.rig.now + 7 * ns_per_day;
  a.hold({{"ann", "-100"}, {"dee", "100"}});
  a.days(8);
  a.report({.kind = FactKind::dividend, .effective_at = a.rig.now, .product = a.product, .broker_amount = money("100")});
  REQUIRE(a.submit(announced).empty());
  CHECK(a.got("ann", FactKind::dividend) == money("100"));
  CHECK(a.got("dee", FactKind::dividend) == Money{});
}

TEST_CASE("A tax correction goes to the rows of its dividend, and the statement's line for the same tax is not booked twice") {
  FactAccount a;
  a.hold({{"ann", "300"}, {"bob", "100"}, {"cy", "-200"}});
  REQUIRE(a.book(a.dividend("1", "0.3")).empty());
  AccountFact tax = a.fact(FactKind::withholding_tax);
  tax.broker_amount = money("-60");
  REQUIRE(a.book(tax).empty());
  CHECK(a.got("ann", FactKind::withholding_tax) == Money{});
  a.hold({{"ann", "-300"}, {"dee", "500"}});
  a.withdraw("ann", "2000000", true);
  a.days(90);
  tax.effective_at = a.rig.now;
  tax.broker_amount = money("30");
  REQUIRE(a.book(tax).empty());
  CHECK(a.got("ann", FactKind::withholding_tax) == money("22.5"));
  CHECK(a.got("bob", FactKind::withholding_tax) == money("7.5"));
  CHECK(a.alerts("FORMER_INVESTOR") == 1);
  CHECK(a.reverse(1) == "FACT_CONFLICT");
  CHECK((a.reverse(2).empty() && a.reverse(1).empty()));
  a.check_books();
}

TEST_CASE("A fill counts for a dividend by its own time, whenever it is reported or busted") {
  FactAccount a;
  a.join("ann", 10'000);
  a.broker_fills = false;
  a.signal("ann", 1);
  const ClientOrderId order = a.rig.venue.open_orders().at(0);
  const auto fill = [&](std::int64_t shares, Time at) {
    a.submit(a.rig.venue.fill(order, Quantity::whole(shares), Price::whole(100), 1, at));
  };
  const Time before = a.rig.now;
  fill(10, before);
  AccountFact dividend = a.dividend("1");
  dividend.effective_at = before + ns_per_s;
  REQUIRE(a.book(dividend).empty());
  a.rig.now = before + 2 * ns_per_s;
  fill(20, a.rig.now);  // arrives before the dividend's timer fires
  CHECK(a.got("ann", FactKind::dividend) == money("10"));
  fill(5, before);
  CHECK(a.got("ann", FactKind::dividend) == money("15"));
  const FillSplit first = a.rig.all<FillSplit>().front();
  REQUIRE(a.submit(CorrectFill{a.key(), OperatorId("ada"), "bust", first.order, first.execution, {}, first}).empty());
  CHECK(a.got("ann", FactKind::dividend) == money("5"));
  a.check_books();
}

TEST_CASE("A reversal takes back a cash fact or cancels a scheduled one, and the fact can then be booked again") {
  FactAccount a;
  a.hold({{"ann", "137"}, {"cy", "-55"}});
  const Money equity = a.equity("ann");
  AccountFact dividend = a.dividend("0.2375", "0.15");
  dividend.effective_at = a.rig.now + GENERATE(0, 1) * ns_per_day;
  REQUIRE(a.book(dividend).empty());
  REQUIRE(a.reverse(1).empty());
  a.days(2);
  CHECK(a.equity("ann") == equity);
  CHECK(a.reverse(1) == "FACT_REVERSED");
  CHECK(a.reverse(9) == "UNKNOWN_FACT");
  REQUIRE(a.book(dividend).empty());
  CHECK(a.got("cy", FactKind::dividend) == money("-13.0625"));
  a.check_books();
}

TEST_CASE("F1: funding follows each position, and the venue's snapshot may miss a fill") {
  FactAccount a;
  a.terms.lot = Quantity::parse("0.001");
  a.terms.minimum_unit = money("0.00000001");
  a.configure();
  const auto funding = [&](const char* mark, const char* rate, const char* amount) {
    a.rig.advance(8 * 3'600 * ns_per_s);
    return AccountFact{.kind = FactKind::funding,
                       .effective_at = a.rig.now,
                       .product = a.product,
                       .rate = Ratio::parse(rate),
                       .price = Price::parse(mark),
                       .broker_amount = money(amount)};
  };
  a.hold({{"ann", "0.75"}, {"cy", "-0.2"}});
  REQUIRE(a.book(funding("27040.10", "0.0002003", "-2.97887262")).empty());
  CHECK(a.got("cy", FactKind::funding) == money("1.083226406"));
  const std::vector<FactHolder> without_bob = present_holders(a.treasury(), a.product);
  a.trade("bob", "0.333");
  BookFact second{a.key(), OperatorId("ada"), funding("26410.55", "0.00046053", "-10.73979707"), without_bob};
  CHECK(a.submit(second) == "FACT_MISMATCH");
  second.nearby_holders = {present_holders(a.treasury(), a.product)};
  REQUIRE(a.submit(second).empty());
  a.trade("cy", "0.2");
  REQUIRE(a.book(funding("26702.30", "-0.00004062", "1.17467316")).empty());
  CHECK(abs(a.got("ann", FactKind::funding) - money("-12.370751400")) < money("0.000000001"));
  CHECK(abs(a.got("bob", FactKind::funding) - money("-3.689041654")) < money("0.000000001"));
  a.check_books();
}

TEST_CASE("B1: the shorts share each day's borrow fee, and the month's accruals are paid at its end") {
  FactAccount a;
  a.terms.borrow_rate = Ratio::parse("0.12");
  a.configure();
  a.price("42.80");
  a.hold({{"cy", "-400", "42.80"}, {"dee", "-100", "42.80"}});
  a.days(1);
  a.trade("ann", "200", "43");
  a.price("43.50");
  a.days(1);
  a.trade("ann", "300", "43");
  a.days(1);
  CHECK(a.of("cy").payable == money("9.464"));
  a.days(28);
  CHECK(a.of("cy").payable == Money{});
  CHECK(a.got("dee", FactKind::borrow_fee) == money("-2.366"));
  CHECK(a.got("ann", FactKind::borrow_fee) == Money{});
  CHECK(a.rig.last<CashAttributed>().broker_cash == money("-11.83"));
  a.check_books();
}

TEST_CASE(
    "I1: all investors accrue at the same daily interest rate, and the net side shares the difference from the broker's "
    "posting") {
  FactAccount a;
  a.deposit("ann", 50'000);
  a.deposit("bob", 12'000);
  a.join("cy", 100'000);
  a.trade("cy", "1200");
  a.account.interest = {{"", Ratio::parse("0.04"), Ratio::parse("0.065"), Money::whole(10'000)}};
  a.account.awaits_postings = true;
  a.configure();
  a.days(20);
  a.trade("cy", "600");
  a.down_for_days(10);
  const auto is_about = [&](const char* name, const char* amount) {
    return abs(a.got(name, FactKind::interest) - money(amount)) < money("0.000001");
  };
  CHECK((is_about("ann", "183.539427") && is_about("bob", "44.049462") && is_about("cy", "-188.888889")));
  CHECK(a.total("ann", FactKind::interest).cash == Money{});
  AccountFact posting{.kind = FactKind::interest, .effective_at = a.rig.now, .broker_amount = money("39.70")};
  REQUIRE(a.book(posting).empty());
  CHECK((is_about("ann", "184.345879") && is_about("bob", "44.243011") && is_about("cy", "-188.888889")));
  CHECK(a.total("cy", FactKind::interest).payable == Money{});
  CHECK(a.rig.last<CashAttributed>().broker_cash == money("39.70"));
  a.check_books();
}

TEST_CASE("A1: an account charge is shared by equity x days, unless one investor bears it") {
  FactAccount a;
  std::vector<FactHolder> weights;
  for (const auto& [name, weight] : {std::pair("ann", 1'200'000), {"bob", 300'000}, {"cy", 150'000}}) {
    a.deposit(name, 1'000);
    weights.push_back({InvestorId(name), {}, {}, Money::whole(weight)});
  }
  AccountFact charge{.kind = FactKind::account_charge, .effective_at = a.rig.now, .broker_amount = money("-14.50")};
  REQUIRE(a.submit(BookFact{a.key(), OperatorId("ada"), charge, weights}).empty());
  CHECK(is_fraction(a.got("ann", FactKind::account_charge), -116, 11));
  CHECK(is_fraction(a.got("cy", FactKind::account_charge), -29, 22));
  a.account.charges_to = InvestorId("bob");
  a.configure();
  charge.broker_amount = money("-10");
  REQUIRE(a.book(charge).empty());
  CHECK(is_fraction(a.got("bob", FactKind::account_charge), -139, 11));
  SetTransferPolicy policy{a.key(), OperatorId("ada"), {}};
  policy.policy = {true, Money::whole(100)};
  REQUIRE(a.submit(policy).empty());
  charge.investor = InvestorId("cy");
  charge.broker_amount = money("10");
  CHECK(a.book(charge) == "APPROVAL_REQUIRED");
  a.check_books();
}

TEST_CASE("N1: a fee in a third asset is bought from its owner at the mark") {
  FactAccount a;
  a.terms.lot = Quantity::parse("0.00001");
  const ProductId bnb = a.define("BNB-USD", "601.20");
  a.deposit("manager", 1'000);
  AddSubscription coins = a.subscription("manager", 1'000);
  coins.product = bnb;
  a.submit(coins);
  a.trade("manager", "1", "601.20", bnb);
  a.hold({{"ann", "60"}, {"bob", "30"}});
  AccountFact fee{.kind = FactKind::broker_fee,
                  .effective_at = a.rig.now,
                  .product = a.product,
                  .currency = "BNB",
                  .broker_amount = money("-0.01125")};
  REQUIRE(a.book(fee).empty());
  CHECK(a.got("ann", FactKind::broker_fee) == money("-4.509"));
  CHECK(a.got("bob", FactKind::broker_fee) == money("-2.2545"));
  CHECK(a.of("manager").position == Quantity::parse("0.98875"));
  CHECK(a.equity("manager") == money("1000"));
  fee.broker_amount = money("-2");
  CHECK(a.book(fee) == "FACT_MISMATCH");
  fee.product = bnb;
  fee.broker_amount = money("-0.01");
  REQUIRE(a.book(fee).empty());
  CHECK(a.reverse(2) == "FACT_IRREVERSIBLE");  // it was taken from the product's own position
  a.check_books();
}

TEST_CASE("A foreign dividend goes to the subscriptions' foreign cash, and a stale rate denies withdrawals") {
  FactAccount a;
  a.terms.currency = "EUR";
  a.configure();
  a.rig.market[a.product].rate = ExchangeRate{Price::parse("1.1"), "test", a.rig.now};
  a.hold({{"ann", "137"}, {"cy", "-55"}});
  REQUIRE(a.book(a.dividend("0.5")).empty());
  CHECK(a.of("ann").foreign->cash == money("-13631.5"));
  CHECK(a.equity("ann") == Money::whole(FactAccount::capital) + money("75.35"));
  a.deposit("ann", 10);
  a.days(5);
  CHECK(a.withdraw("ann", "10") == "RATE_STALE");
  a.rig.market[a.product].rate->at = a.rig.now;
  a.broker_responds = false;
  a.rig.market[a.product].mark = Price::whole(50);
  REQUIRE(a.withdraw("ann", "10").empty());  // waits for the broker, and meanwhile the rate becomes stale
  a.days(5);
  a.submit(ConfirmPrice{a.key(), OperatorId("ada"), a.product});
  CHECK(a.paid("ann") == Money{});
  a.rig.market[a.product].rate->at = a.rig.now;
  a.rig.advance(300 * ns_per_s);
  CHECK(a.paid("ann") == money("10"));
  a.check_books();
}

TEST_CASE("A waiting withdrawal follows the exchange rate, even if no price moves") {
  FactAccount a;
  a.terms.currency = "EUR";
  a.configure();
  a.rig.market[a.product].rate = ExchangeRate{Price::parse("1.1"), "test", a.rig.now};
  a.hold({{"ann", "137"}});
  a.deposit("ann", 10);
  a.broker_responds = false;
  a.rig.market[a.product].mark = Price::whole(50);
  REQUIRE(a.withdraw("ann", "10").empty());
  REQUIRE(a.paid("ann") == Money{});
  a.rig.advance(ns_per_s);
  const MarkCaptured mark{
      a.product, Price::whole(50), "test", a.rig.now, {}, ExchangeRate{Price::parse("1.2"), "test", a.rig.now}};
  a.rig.host().watches().see({&mark, 1});
  a.settle();
  CHECK(a.treasury().rates.at("EUR").price == Price::parse("1.2"));
}

TEST_CASE("Bad input is denied and books nothing") {
  FactAccount a;
  a.hold({{"ann", "100"}});
  const std::vector<std::pair<const char*, std::function<void(AccountFact&)>>> cases = {
      {"UNKNOWN_PRODUCT", [](AccountFact& f) { f.product = ProductId("Q"); }},
      {"CURRENCY_MISMATCH", [](AccountFact& f) { f.currency = "EUR"; }},
      {"UNKNOWN_INVESTOR", [](AccountFact& f) { f.investor = InvestorId("zed"); }},
      {"FACT_INVALID", [](AccountFact& f) { f.per_unit = money("-1"); }},
      {"FACT_INVALID", [](AccountFact& f) { f.per_unit.reset(); }},
      {"FACT_INVALID", [](AccountFact& f) { f.per_unit = money("100000000000000"); }},
      {"FACT_INVALID", [](AccountFact& f) { f.rate = Ratio::whole(15); }},
      {"FACT_INVALID", [](AccountFact& f) { f.pay_at = f.effective_at + -30 * ns_per_day; }},
      {"FACT_INVALID", [](AccountFact& f) { f.kind = FactKind::performance_fee; }},
      {"FACT_INVALID", [](AccountFact& f) { f.kind = FactKind::exercise; }},
      {"FACT_INVALID", [&](AccountFact& f) { f = a.split(0, 1); }},
      {"FACT_INVALID", [&](AccountFact& f) { f = a.split(2, 2); }},
      {"FACT_MISMATCH", [](AccountFact& f) { f.broker_tax = money("101"); }},
      {"FACT_MISMATCH", [&](AccountFact& f) { (f = a.split(2, 1)).broker_position = Quantity::whole(300); }},
      {"FACT_MISMATCH", [&](AccountFact& f) { (f = a.fact(FactKind::borrow_fee)).broker_amount = money("-1"); }},
      {"UNKNOWN_FACT", [&](AccountFact& f) { (f = a.fact(FactKind::cash_in_lieu)).broker_amount = money("1"); }}};
  for (std::size_t i = 0; i < cases.size(); ++i) {
    AccountFact fact = a.dividend("1");
    cases[i].second(fact);
    CAPTURE(i);
    CHECK(a.book(fact) == cases[i].first);
  }
  CHECK(a.ledger_events() == 0);
  BookFact command{a.key(), OperatorId("ada"), a.dividend("1")};
  REQUIRE(a.submit(command).empty());
  command.fact->per_unit = money("2");
  CHECK(a.submit(command) == "KEY_REUSED");
  a.report({.kind = FactKind::dividend, .effective_at = a.rig.now, .product = ProductId("Q"), .broker_amount = money("7")});
  CHECK(a.cash_drift() == money("7"));
  CHECK(a.alerts("FACT_NOT_BOOKED") == 1);
}

TEST_CASE("A remainder that no investor can take becomes a drift, with an alert") {
  FactAccount a;
  const bool has_owner = GENERATE(false, true);
  if (has_owner) a.hold({{"ann", "1"}});
  ReconciliationCompleted completed{1, true, 0};
  completed.remainders.push_back({{}, {}, money("0.05"), std::nullopt});
  a.submit(completed);
  CHECK(a.alerts("REWARD_BOOKED") == (has_owner ? 1 : 0));
  CHECK(a.alerts("FACT_NOT_BOOKED") == (has_owner ? 0 : 1));
  if (!has_owner) CHECK(a.cash_drift() == money("0.05"));
}

TEST_CASE("The register of facts is bounded, and a fact that has left it is still not booked twice") {
  FactAccount a;
  a.hold({{"ann", "1"}});
  AccountFact first{.kind = FactKind::funding, .effective_at = a.rig.now, .product = a.product, .per_unit = money("1")};
  AccountFact next = first;
  for (std::size_t i = 0; i < facts_kept_max + 5; ++i) {
    a.rig.submit(BookFact{a.key(), OperatorId("ada"), next});
    next.effective_at = a.rig.now = a.rig.now + 3'600 * ns_per_s;
  }
  CHECK(a.treasury().facts.records.size() == facts_kept_max);
  CHECK(a.book(first).empty());
  first.reference = "from another file";
  CHECK(a.book(first) == "FACT_TOO_OLD");
  CHECK(a.got("ann", FactKind::funding) == Money::whole(facts_kept_max + 5));
}
