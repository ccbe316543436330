// Tests of a subscription whose product is quoted in a foreign currency. X1 and X2 name the worked examples that give the
// numbers.
#include "tests/actors/groups/multi_product_account.hpp"

using namespace tally;
using account::MultiProductAccount;

namespace {

// Ann has 20,000 EUR in a subscription that buys 100 shares of US at 150 USD.
class DollarAccount : public MultiProductAccount {
 public:
  explicit DollarAccount(bool auto_convert, std::optional<Money> loss_limit = {}) : MultiProductAccount(20'000) {
    ProductDefined pair = share("USDEUR");
    pair.base_currency = "USD";
    ProductDefined us = share("US");
    us.currency = "USD";
    us.conversion_pair = pair.product;
    us.conversion_lot = pair.lot;
    submit(pair);
    submit(us);
    prices("150", "0.92");
    AddSubscription add = subscription("US", 20'000);
    add.terms.notional_max = Money::whole(13'800);
    add.auto_convert = auto_convert;
    add.loss_limit = loss_limit;
    REQUIRE(submit(add) == "");
  }

  void prices(const char* share_price, const char* rate) {
    price("USDEUR", rate);
    price("US", share_price, rate);
  }
  std::string convert(const char* amount, const char* id) {
    ConvertCash command{IdempotencyKey(id), ann, SubscriptionId("US")};
    if (amount) command.amount = Money::parse(amount);
    command.rate = rig.market[ProductId("US")].rate;
    return submit(command);
  }
  std::string balances() { return of("US").cash.text() + " EUR, " + of("US").foreign->cash.text() + " USD"; }
  std::string equity() { return virtual_capital(of("US"), of("US").price).text(); }
};

}  // namespace

TEST_CASE("X1: without a conversion the subscription owes the dollars, and only its profit is exposed to the rate") {
  DollarAccount account(false);
  account.signal("US", 1);
  CHECK(account.position("US") == "100");
  CHECK(account.balances() == "20000 EUR, -15000 USD");
  CHECK(account.equity() == "20000");
  account.prices("165", "0.88");
  account.signal("US", 0);
  CHECK(account.balances() == "20000 EUR, 1500 USD");
  CHECK(account.equity() == "21320");
  CHECK(free_cash(account.of("US")) == Money::whole(20'000));

  CHECK(account.withdraw("21320", true) == "");
  CHECK(account.paid() == "21320");
  CHECK(account.balances() == "0 EUR, 0 USD");
  account.check_books();
}

TEST_CASE("A withdrawal during the exit does not stop the sale of the remaining dollars") {
  DollarAccount account(true);
  account.signal("US", 1);
  account.unfilled = {"US"};
  account.signal("US", 0);
  CHECK(account.withdraw("10000", true) == "");
  account.unfilled.clear();
  account.settle();
  CHECK(account.paid() == "10000");
  CHECK(account.balances() == "10000 EUR, 0 USD");
  account.check_books();
}

TEST_CASE("X2: a subscription that converts buys the dollars first, and sells them after the exit") {
  DollarAccount account(true);
  account.unfilled = {"USDEUR"};
  account.signal("US", 1);
  CHECK(account.position("US") == "0");
  account.unfilled.clear();
  account.settle();
  CHECK(account.position("US") == "100");
  CHECK(account.balances() == "6200 EUR, 0 USD");
  CHECK(account.equity() == "20000");
  account.prices("165", "0.88");
  account.signal("US", 0);
  CHECK(account.balances() == "20720 EUR, 0 USD");
  CHECK(account.of("US").realized == Money::whole(1'500));
  account.check_books();
}

TEST_CASE("A withdrawal sells shares and converts the proceeds") {
  DollarAccount account(true);
  account.signal("US", 1);
  CHECK(account.withdraw("7580", true) == "");
  CHECK(account.paid() == "7580");
  CHECK(account.position("US") == "90");
  CHECK(account.balances() == "0 EUR, 0 USD");
  account.check_books();
}

TEST_CASE("A withdrawal waits for the open of the share's market, and then for that of the currency's") {
  DollarAccount account(true);
  account.signal("US", 1);
  const auto set_open = [&](const char* name, bool open) {
    InstrumentReported instrument;
    instrument.product = ProductId(name);
    instrument.trades = open;
    instrument.at = account.rig.now;
    account.submit(instrument);
  };
  set_open("US", false);
  set_open("USDEUR", false);
  REQUIRE(account.withdraw("7580", true).empty());
  for (const char* name : {"US", "USDEUR"}) {
    for (int attempt = 0; attempt < 10; ++attempt) account.wait_seconds(900);
    CHECK(account.rig.all<WithdrawalSettled>().empty());
    set_open(name, true);
  }
  account.wait_seconds(900);
  CHECK(account.paid() == "7580");
  CHECK(account.position("US") == "90");
  CHECK(account.alerts("CONVERSION_FAILED") == 0);
  account.check_books();
}

TEST_CASE("An entry is released if its conversion is rejected, and a flat signal during the conversion undoes it") {
  DollarAccount account(true);
  account.rejected = {"USDEUR"};
  account.signal("US", 1);
  CHECK(account.released_for() == "CONVERSION_FAILED");
  CHECK(account.alerts("CONVERSION_FAILED") == 1);

  account.rejected.clear();
  account.unfilled = {"USDEUR"};
  account.signal("US", 1);
  account.signal("US", 0);
  account.unfilled.clear();
  account.settle();
  CHECK(account.rig.all<FillSplit>().size() == 2);
  CHECK(account.position("US") == "0");
  CHECK(account.balances() == "20000 EUR, 0 USD");
}

TEST_CASE("A command converts once, and only the subscription's own cash") {
  DollarAccount account(false);
  CHECK(account.convert("21740", "too-much") == "INSUFFICIENT_FREE_CASH");
  CHECK(account.convert("-1", "not-held") == "INSUFFICIENT_FREE_CASH");
  CHECK(account.convert("0.5", "fraction") == "BELOW_MIN_LOT");
  for (int retry = 0; retry < 2; ++retry) CHECK(account.convert("1000", "buy") == "");
  CHECK(account.convert("2000", "buy") == "KEY_REUSED");
  CHECK(account.balances() == "19080 EUR, 1000 USD");
  CHECK(account.convert(nullptr, "all") == "");
  CHECK(account.balances() == "20000 EUR, 0 USD");
  CHECK(account.submit(SendSignal{account.key(), account.source, ProductId("USDEUR"), {1}, {}}) == "CURRENCY_PAIR");
  account.check_books();
}

TEST_CASE("A missing or stale rate denies entries and withdrawals, but no exit") {
  MultiProductAccount unrated(1'000);
  ProductDefined us = MultiProductAccount::share("US");
  us.currency = "USD";
  unrated.submit(us);
  unrated.price("US", "150");
  unrated.submit(unrated.subscription("US", 1'000));
  unrated.signal("US", 1);
  CHECK(unrated.released_for() == "RATE_MISSING");

  DollarAccount account(false);
  account.signal("US", 1);
  account.prices("151", "0.92");
  account.rig.market.erase(ProductId("USDEUR"));  // its feed stops
  account.wait_seconds(5 * 86'400);
  CHECK(account.withdraw("100", true) == "RATE_STALE");
  account.signal("US", -1);
  CHECK(account.position("US") == "0");
  CHECK(account.released_for() == "RATE_STALE");
}

TEST_CASE("A move of the exchange rate alone reaches a loss limit") {
  DollarAccount account(true, Money::whole(19'000));
  account.signal("US", 1);
  account.prices("150", "0.86");
  CHECK(account.position("US") == "100");
  account.prices("150", "0.85");
  CHECK(account.position("US") == "0");
  CHECK(account.paid() == "18950");
}

TEST_CASE("Conversions round towards minus infinity") {
  const Money tiny = Money::from_units(1);
  CHECK(in_account_currency(tiny, Price::parse("0.5")) == Money{});
  CHECK(in_account_currency(-tiny, Price::parse("0.5")) == -tiny);
  CHECK(in_foreign_currency(Money::whole(1), Price::whole(3)) == Money::parse("0.333333333333333333"));
}

TEST_CASE("A second conversion is denied, and so is an entry without a pair or in another currency") {
  DollarAccount account(true);
  const auto enter_in = [&](const char* currency) {
    ProductDefined other = MultiProductAccount::share("OTHER");
    other.currency = currency;
    account.submit(other);
    account.price("OTHER", "100", "0.92");
    ChangeSubscription move{account.key(), SubscriptionId("US"), account.ann, MultiProductAccount::terms()};
    move.product = other.product;
    REQUIRE(account.submit(move).empty());
    account.signal("OTHER", 1);
    return account.released_for();
  };
  SECTION("no pair") { CHECK(enter_in("USD") == "PAIR_MISSING"); }
  SECTION("another currency") { CHECK(enter_in("CHF") == "CURRENCY_DIFFERS"); }
  SECTION("an open conversion") {
    account.unfilled = {"USDEUR"};
    CHECK(account.convert("100", "first").empty());
    CHECK(account.convert("100", "second") == "CONVERSION_IN_PROGRESS");
  }
}

TEST_CASE("The fee in kind of an overfill is reported as a mismatch of its own") {
  DollarAccount account(false);
  account.unfilled = {"US"};
  account.signal("US", 1);
  const ExecutionReported trade = account.rig.venue.fill(account.rig.last<OrderCommanded>().order, Quantity::whole(110),
                                                         Price::whole(150), 1, account.rig.now);
  account.rig.submit(TradeReported{trade.execution, trade, Quantity::whole(1), {}, {}});
  CHECK(std::ranges::count(account.rig.all<ReportMismatched>(), RuleId("FEE_IN_KIND"), &ReportMismatched::rule) == 1);
}
