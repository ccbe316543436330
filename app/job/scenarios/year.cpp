// The scenario `year`, which books every kind of fact (a corporate action or a non-trade payment). Each investor must receive the
// same amounts as in a separate brokerage account. The broker's amounts, which the scenario computes from the net position alone,
// must equal the sum of the investors' books.
#include "actors/treasury/treasury.hpp"
#include "app/job/scenarios/year_account.hpp"
#include "files/time_text.hpp"

namespace tally::scenario {
namespace {

class Year {
 public:
  explicit Year(Play& play) : play_(play), account_(play) {}

  void run() {
    play_.given("ann, bob, cy and dee deposit 500,000 USD each. Ann and bob buy every product, and cy and dee sell it short");
    set_fees();
    dividends();
    holding_costs();
    futures();
    split();
    foreign_share();
    options();
    mergers();
    year_end();
  }

 private:
  using Amounts = YearAccount::Amounts;

  static AccountFact fact_of(FactKind kind, const char* product) { return {kind, {}, ProductId(product)}; }
  static ProductDefined product_named(const char* name) {
    ProductDefined product;
    product.product = ProductId(name);
    return product;
  }

  void advance_to_step(const char* date, const std::string& text) {
    account_.go_to(date);
    play_.when(iso_date(play_.stage.now) + ": " + text);
  }

  void expect_amounts(const std::string& rule, FactKind kind, const Amounts& expected, const std::string& currency = {}) {
    const Amounts booked = account_.booked(kind);
    play_.then(rule + ": " + amounts_text(booked), booked == expected && expected.at("ann") != Money{});
    account_.broker_cash[currency] += total_of(expected);
  }

  // Checks that a broker amount on the net position is allocated in full, and that the `exempt_investors` get none of it.
  void expect_allocated_total(const std::string& rule, FactKind kind, Money amount,
                              std::initializer_list<const char*> exempt_investors) {
    const Amounts booked = account_.booked(kind);
    const bool exempt_are_zero =
        std::ranges::all_of(exempt_investors, [&](const char* investor) { return booked.at(investor) == Money{}; });
    play_.then(rule + ": " + amounts_text(booked), total_of(booked) == amount && exempt_are_zero);
    account_.broker_cash[""] += amount;
  }

  void book_total(FactKind kind, const char* product, const char* amount) {
    AccountFact fact = fact_of(kind, product);
    fact.broker_amount = Money::parse(amount);
    account_.book(fact);
  }

  void book_price(FactKind kind, const char* product, const char* price) {
    AccountFact fact = fact_of(kind, product);
    fact.price = Price::parse(price);
    account_.book(fact);
  }

  void expect_positions(const std::string& rule, const char* product, std::array<std::int64_t, 4> expected) {
    std::string text;
    bool same = true;
    for (std::size_t i = 0; i < expected.size(); ++i) {
      const Quantity position = account_.position(YearAccount::investors[i], product);
      text += (i == 0 ? ": " : ", ") + (YearAccount::investors[i] + (' ' + position.text()));
      same = same && position == Quantity::whole(expected[i]);
    }
    play_.then(rule + text, same);
  }

  void set_fees() {
    const InvestorId manager("manager");
    account_.submit(
        SetFeeTerms{account_.fresh_key(),
                    OperatorId("ada"),
                    {{FactKind::management_fee, Ratio::parse("0.01"), manager, {}, {}, 3},
                     {FactKind::performance_fee, Ratio::parse("0.2"), manager, {}, {}, 12},
                     {FactKind::provider_share, Ratio::parse("0.1"), InvestorId("provider"), {}, SignalSourceId("bull"), 12}}});
    play_.given("the manager earns 1 % a year and 20 % of gains, and the provider of the long signals earns 10 % of its gains");
  }

  void dividends() {
    account_.define(product_named("ACME"), "100");
    account_.open("ACME", {60'000, 20'200, 30'000, 10'000});
    advance_to_step("02-08",
                    "ACME goes ex-dividend with 0.80 per share. It pays a week later, less 15 % tax on the net position");
    AccountFact dividend = fact_of(FactKind::dividend, "ACME");
    dividend.per_unit = Money::parse("0.8");
    dividend.rate = Ratio::parse("0.15");
    dividend.pay_at = account_.time_on("02-15");
    account_.book(dividend);
    expect_amounts("longs receive it and shorts owe it", FactKind::dividend, account_.per_position("ACME", "0.8"));
    account_.go_to("02-16");
    const Amounts tax = account_.booked(FactKind::withholding_tax, true);
    const Money withheld = notional(Price::parse("-0.12"), account_.net_position("ACME"), 1);
    play_.then("only the longs bear the tax: " + amounts_text(tax), total_of(tax) == withheld && tax.at("cy") == Money{});
    account_.broker_cash[""] += withheld;

    advance_to_step("03-01", "10.00 of that tax is refunded");
    book_total(FactKind::withholding_tax, "ACME", "10");
    expect_allocated_total("the longs get it back", FactKind::withholding_tax, Money::whole(10), {"cy", "dee"});

    advance_to_step("03-05", "ACME returns 2.00 of capital per share");
    AccountFact capital = fact_of(FactKind::return_of_capital, "ACME");
    capital.per_unit = Money::whole(2);
    account_.book(capital);
    expect_amounts("it is paid like a dividend", FactKind::return_of_capital, account_.per_position("ACME", "2"));
  }

  void holding_costs() {
    account_.define(product_named("DOOM"), "10");
    account_.open("DOOM", {2'010, 1'010, 8'000, 2'000});
    advance_to_step("03-28", "the broker charges 12.50 to borrow DOOM and 14.40 for market data, and pays 900.00 of interest");
    book_total(FactKind::borrow_fee, "DOOM", "-12.5");
    expect_allocated_total("the shorts share the borrow fee", FactKind::borrow_fee, Money::parse("-12.5"), {"ann", "bob"});
    book_total(FactKind::account_charge, "", "-14.4");
    expect_allocated_total("the charge is shared by equity", FactKind::account_charge, Money::parse("-14.4"), {});
    book_total(FactKind::interest, "", "900");
    expect_allocated_total("the interest is shared by cash balance", FactKind::interest, Money::whole(900), {});

    advance_to_step("04-10", "DOOM is delisted as worthless");
    book_price(FactKind::delisting, "DOOM", "0");
    expect_positions("all positions are closed at zero", "DOOM", {});
  }

  void futures() {
    ProductDefined future = product_named("FUT"), perpetual = product_named("PERP");
    future.multiplier = 50;
    future.margin = perpetual.margin = MarginTerms{{}, Ratio::parse("0.1")};
    future.contract = ContractTerms{ContractKind::future, account_.time_on("05-17")};
    account_.define(future, "200");
    account_.define(perpetual, "2000");
    account_.open("FUT", {60'000, 20'000, 20'000, 20'000});
    account_.open("PERP", {20'000, 12'000, 8'000, 4'000});

    advance_to_step("04-15", "funding of 0.01 % is due on PERP");
    AccountFact funding = fact_of(FactKind::funding, "PERP");
    funding.rate = Ratio::parse("0.0001");
    funding.price = Price::whole(2'000);
    account_.book(funding);
    expect_amounts("longs pay it and shorts receive it", FactKind::funding, account_.per_position("PERP", "-0.2"));
    play_.when("the broker reports a late fee of 3.00 on PERP");
    book_total(FactKind::broker_fee, "PERP", "-3");
    expect_allocated_total("the net side shares it", FactKind::broker_fee, Money::whole(-3), {"cy", "dee"});
    account_.close("PERP");

    account_.go_to("05-16");
    account_.quote("FUT", "210");
    const Amounts settlement = account_.per_position("FUT", "10500");
    advance_to_step("05-18", "FUT, with a multiplier of 50, has expired at 210");
    expect_amounts("it was settled without any report", FactKind::expiry, settlement);
    expect_positions("nobody holds it any more", "FUT", {});
  }

  void split() {
    advance_to_step("06-10", "ACME splits 3 for 2 after a close of 120. The account's half share is paid in cash");
    account_.quote("ACME", "120");
    AccountFact split = fact_of(FactKind::split, "ACME");
    split.new_shares = 3;
    split.old_shares = 2;
    split.price = Price::whole(120);
    account_.book(split);
    account_.quote("ACME", "80");
    expect_positions("every position is converted", "ACME", {450, 151, -225, -75});
    expect_allocated_total("bob's half share is sold at 80", FactKind::split, Money::whole(40), {"ann", "cy", "dee"});

    advance_to_step("06-14", "the broker pays 41.00 for that half share, and ACME changes its ticker to ACM");
    book_total(FactKind::cash_in_lieu, "ACME", "41");
    expect_allocated_total("bob gets the difference", FactKind::cash_in_lieu, Money::whole(1), {"ann", "cy", "dee"});
    AccountFact renamed = fact_of(FactKind::ticker_change, "ACME");
    renamed.symbol = "ACM";
    account_.book(renamed);
    expect_positions("the ticker change moves nothing", "ACME", {450, 151, -225, -75});

    account_.define(product_named("KID"), "8");
    advance_to_step("07-01", "ACME spins off one KID per share, with 10 % of the cost basis");
    AccountFact spin_off = fact_of(FactKind::spin_off, "ACME");
    spin_off.into = ProductId("KID");
    spin_off.new_shares = spin_off.old_shares = 1;
    spin_off.price = Price::whole(8);
    spin_off.rate = Ratio::parse("0.1");
    account_.book(spin_off);
    account_.quote("ACME", "72");
    expect_positions("longs receive KID and shorts owe it", "KID", {450, 151, -225, -75});
  }

  void foreign_share() {
    ProductDefined pair = product_named("EURUSD"), share = product_named("EURO");
    pair.base_currency = share.currency = "EUR";
    share.conversion_pair = share.rate_product = pair.product;
    share.conversion_lot = Quantity::whole(1);
    account_.define(pair, "1.25");
    account_.define(share, "40");
    play_.stage.market[share.product].rate = ExchangeRate{Price::parse("1.25"), "test", play_.stage.now};
    account_.open("EURO", {20'000, 10'000, 5'000, 5'000});

    advance_to_step("07-03", "EURO, which is quoted in EUR, pays a dividend of 1.50 EUR");
    AccountFact dividend = fact_of(FactKind::dividend, "EURO");
    dividend.per_unit = Money::parse("1.5");
    account_.book(dividend);
    expect_amounts("it is booked in EUR", FactKind::dividend, account_.per_position("EURO", "1.5"), "EUR");
    account_.close("EURO");
    play_.when("all close their positions in EURO, and convert their EUR balances to USD");
    for (const char* investor : YearAccount::investors)
      account_.submit(ConvertCash{account_.fresh_key(), InvestorId(investor), SubscriptionId(std::string(investor) + "-EURO")});
    play_.then("no EUR are left, in the books or at the broker",
               account_.cash_in_books("EUR") == Money{} && account_.broker_cash["EUR"] == Money{});
  }

  void options() {
    ProductDefined call = product_named("CALL");
    call.multiplier = 100;
    call.contract = ContractTerms{ContractKind::call, account_.time_on("09-20"), ProductId("ACME"), Price::whole(70)};
    account_.define(call, "5");
    account_.open("CALL", {2'200, 1'200, 80'000, 40'000});

    advance_to_step("08-15", "one CALL on ACME with strike 70 is assigned early");
    AccountFact assignment = fact_of(FactKind::assignment, "CALL");
    assignment.quantity = Quantity::whole(1);
    account_.book(assignment);
    expect_allocated_total("a writer delivers 100 shares for the strike", FactKind::assignment, Money::whole(7'000),
                           {"ann", "bob"});

    account_.quote("ACME", "90");
    const Amounts strikes = account_.per_position("CALL", "-7000");
    advance_to_step("09-21", "CALL has expired with ACME at 90");
    expect_amounts("holders pay the strike and writers receive it", FactKind::exercise, strikes);
    expect_positions("nobody holds the option any more", "CALL", {});
  }

  void mergers() {
    account_.define(product_named("BIG"), "4");
    advance_to_step("10-15", "BIG takes over KID, with two of its shares for each");
    AccountFact exchange = fact_of(FactKind::share_exchange, "KID");
    exchange.into = ProductId("BIG");
    exchange.new_shares = 2;
    exchange.old_shares = 1;
    exchange.price = Price::whole(8);
    account_.book(exchange);
    expect_positions("all positions move to BIG", "BIG", {900, 302, -450, -150});

    advance_to_step("11-20", "BIG is bought out for 5.00 per share");
    const Amounts proceeds = account_.per_position("BIG", "5");
    book_price(FactKind::cash_offer, "BIG", "5");
    expect_amounts("longs receive the price and shorts pay it", FactKind::cash_offer, proceeds);
  }

  void year_end() {
    advance_to_step("12-31", "the year ends, and all accrued fees are charged");
    account_.submit(ChargeFees{account_.fresh_key(), OperatorId("ada")});
    for (const auto& [name, kind] : {std::pair{"management fee", FactKind::management_fee},
                                     {"performance fee", FactKind::performance_fee},
                                     {"provider's share", FactKind::provider_share}}) {
      const Amounts fee = account_.booked(kind, true);
      play_.then(std::string("the ") + name + " adds up to zero: " + amounts_text(fee),
                 total_of(fee) == Money{} && fee.at("ann") < Money{});
    }
    account_.submit(RequestReconciliation{account_.fresh_key(), "operator"});
    play_.then("the cash in all books equals the broker's balance of " + account_.broker_cash[""].text() + " USD",
               account_.cash_in_books() == account_.broker_cash[""]);
    play_.then("the reconciliation is clean, and there was no drift all year",
               play_.stage.last<ReconciliationCompleted>().clean && play_.stage.all<DriftDetected>().empty());
    play_.then("no fact sent an order", account_.orders_caused_by_facts == 0);
  }

  Play& play_;
  YearAccount account_;
};

}  // namespace

void year(Play& play) { Year(play).run(); }

}  // namespace tally::scenario
