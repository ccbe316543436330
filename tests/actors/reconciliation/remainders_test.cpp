// Tests that distinguish harmless differences at the broker, such as rounding and rewards, from reconciliation breaks.
#include "actors/rules/drift_facts.hpp"
#include "tests/support/catch.hpp"
#include "tests/actors/reconciliation/venue.hpp"

using namespace tally;
using namespace tally::test;

namespace {

// An account with 10,000 in cash and 100 coins at 100.
struct CoinAccount : Comparison {
  BalanceNotes notes;
  std::vector<Remainder> booked;

  explicit CoinAccount(bool of_coins = true) {
    if (of_coins) notes.coins.emplace_back("COIN");
    give(AccountConfigured{AccountId("acct"), VenueId("broker"), "USDT", one_cent});
    start();
    transfer("20000");
    breaks("20000", "0");
    fill("o", "COIN", 100);
    REQUIRE(breaks("10000").empty());
  }
  void transfer(const char* amount) {
    const LedgerReason reason = Money::parse(amount) > Money{} ? LedgerReason::deposit : LedgerReason::withdrawal;
    give(InvestorLedgerUpdated{IdempotencyKey(amount), InvestorId("ann"), {}, reason, Money::parse(amount), now});
  }
  // Reconciles against the given balances and returns the open breaks as text.
  std::string breaks(const char* cash, const char* coins = "100") {
    if (!state().request) ask();
    VenueStateFolded folded{state().request->number, true, {{ProductId("COIN"), Quantity::parse(coins)}}, Money::parse(cash)};
    folded.notes = notes;
    booked = only<ReconciliationCompleted>(give(folded)).remainders;
    std::string text;
    for (const auto& [number, drift] : state().drifts)
      text += drift.kind == DriftKind::cash ? drift.amount.text() : drift.difference.text() + " COIN";
    return text;
  }
};

}  // namespace

TEST_CASE("Only a fraction of a cent or a small surplus at a coin exchange is noise") {
  struct Row {
    bool of_coins;
    const char *cash, *coins, *breaks;
  };
  for (const Row& row :
       {Row{false, "10000.0099", "100", ""}, Row{false, "9999.9901", "100", ""}, Row{true, "9999.99", "100", "-0.01"},
        Row{true, "10003.17", "100", ""}, Row{false, "10003.17", "100", "3.17"}, Row{true, "10033", "100", "33"},
        Row{true, "10100.01", "100", "100.01"}, Row{true, "10000", "100.5", ""}, Row{true, "10000", "100.51", "0.51 COIN"},
        Row{false, "10000", "100.1", "0.1 COIN"}, Row{true, "9990", "100.1", "0.1 COIN"},
        Row{true, "10000", "99.999999999", "-0.000000001 COIN"}}) {
    CAPTURE(row.of_coins, row.cash, row.coins);
    CHECK(CoinAccount(row.of_coins).breaks(row.cash, row.coins) == row.breaks);
  }
}

TEST_CASE("A surplus that is round, or that came faster than interest, may be a deposit") {
  for (const auto& [days, cash, breaks] : {std::tuple{0, "10033.1742", "33.1742"},
                                           {30, "10033.1742", ""},
                                           {30, "10033.17", "33.17"},
                                           {300, "10100.1742", "100.1742"}}) {
    CoinAccount books;
    books.pass(days * ns_per_day / ns_per_ms);
    CHECK(books.breaks(cash) == breaks);
  }
}

TEST_CASE("A cash reward hides no loss, and is booked once it can no longer be a transfer") {
  CoinAccount books;
  REQUIRE(books.breaks("10004.5").empty());
  CHECK(books.booked.empty());
  books.pass(default_cash_transit_ms);
  SECTION("a loss") { CHECK(books.breaks("10003.5") == "-1"); }
  SECTION("a deposit that is recorded late") {
    books.transfer("4.5");
    CHECK(books.breaks("10004.5").empty());
    CHECK(books.booked.empty());
  }
  SECTION("a withdrawal that is not transferred yet") {
    books.transfer("-3.5");
    CHECK(books.breaks("10004.5").empty());
    CHECK(books.booked.at(0).amount == Money::parse("4.5"));
  }
  SECTION("a newer reward waits for its own time") {
    CHECK(books.breaks("10005.75").empty());
    CHECK(books.booked.at(0).amount == Money::parse("4.5"));
  }
}

TEST_CASE("A reward after an exit is carried until the coin has holders again") {
  CoinAccount books;
  books.fill("exit", "COIN", -100);
  CHECK(books.breaks("20000", "0.1").empty());
  CHECK(books.booked.at(0).quantity == Quantity{});
  books.fill("entry", "COIN", 50);
  CHECK(books.breaks("15000", "50.09") == "-0.01 COIN");
  CHECK(books.breaks("15000", "50.1").empty());
  CHECK(books.booked.at(0).quantity == Quantity::parse("0.099999999"));
  CHECK(books.booked.at(0).unheld == books.booked.at(0).quantity);
}

TEST_CASE("Rewards without holders do not add up beyond the bound") {
  CoinAccount books;
  books.fill("exit", "COIN", -100);
  CHECK(books.breaks("20000", "0.3").empty());
  CHECK(books.breaks("20000", "0.6") == "0.3 COIN");
}

TEST_CASE("A small reward that the broker reports opens no break either") {
  CoinAccount books;
  const auto emitted = books.give(
      VenueFactReported{ExecutionId("r"), {}, ProductId("COIN"), Quantity::parse("0.01"), {}, {}, "", "transfer", books.now});
  CHECK(only<AlertTriggered>(emitted).severity == Severity::info);
  books.breaks("10000", "100.01");
  CHECK(books.state().drift_count == 0);
  CHECK(books.booked.size() == 1);
}

TEST_CASE("Accrued fees are not missing cash, whether or not the balance lacks them") {
  CoinAccount books(false);
  books.notes.accrued_fees = Money::parse("0.91");
  CHECK(books.breaks("10000").empty());
  CHECK(books.breaks("9999.09").empty());
  CHECK(books.breaks("9999.08") == "-0.01");
  books.notes.accrued_fees = {};
  CHECK(books.breaks("9999.09").empty());
  SECTION("they are charged") {
    books.give(CashAttributed{1, 1, FactKind::account_charge, {}, "", books.now, Money::parse("-0.91"), {}, books.now});
    CHECK(books.breaks("9999.09").empty());
    CHECK(books.breaks("9998.18") == "-0.91");
  }
  SECTION("the charge is never listed") {
    books.pass(5 * ns_per_day / ns_per_ms);
    CHECK(books.breaks("9999.09") == "-0.91");
  }
}

TEST_CASE("A drift gets the price of a trade that the broker lists after its position has moved") {
  CoinAccount books;
  books.breaks("13880", "60");
  CHECK_FALSE(books.state().drifts.begin()->second.origin->cash);
  ReportMismatched trade{{}, ExecutionId("by-hand"), RuleId("UNKNOWN_ORDER"), "", ProductId("COIN")};
  trade.quantity = Quantity::whole(-40);
  trade.price = Price::whole(97);
  books.give(trade);
  REQUIRE(books.breaks("13880", "60") == "-40 COIN");
  CHECK(books.state().drifts.begin()->second.origin->cash == Money::whole(3'880));
}

TEST_CASE("A reconciliation request is merged with one in progress, unless it is for a price jump") {
  CoinAccount books;
  books.ask();
  CHECK(books.give(RequestReconciliation{IdempotencyKey("a"), "operator"}).empty());
  CHECK(only<VenueStateRequested>(books.give(RequestReconciliation{IdempotencyKey("b"), price_jump_cause})).cause ==
        price_jump_cause);
}

TEST_CASE("A self-test is settled once before the comparison, and only its dust is written off") {
  for (const auto& [sold, coins, amount, breaks] : {std::tuple{"-2", "100.9", "-92", ""}, {"-1", "101.9", "-2", "1.9 COIN"}}) {
    CoinAccount books;
    ProductDefined coin;
    coin.product = ProductId("COIN");
    coin.lot = Quantity::whole(1);
    books.give(coin);
    for (const char* quantity : {"2.9", sold, sold}) {
      const VenueFactReported fill{
          ExecutionId(quantity), {},       coin.product, Quantity::parse(quantity), Price::whole(100), Money::whole(-1), "",
          selftest_cause,        books.now};
      CHECK(books.give(fill).empty());
    }
    const std::vector<Message> settled = books.compare({});
    CHECK(only<SelftestSettled>(settled).amount == Money::parse(amount));
    books.reach(only<DeadlineSet>(settled));
    CHECK(books.breaks("10000", coins) == breaks);
    CHECK(books.breaks("10000", "100").empty());  // the exchange has converted the dust
  }
}
