// Tests of cash reconciliation. Any part of the venue's balance that the ledgers do not explain becomes a drift (reconciliation
// break) of that amount.
#include "tests/support/catch.hpp"
#include "tests/actors/reconciliation/venue.hpp"

using namespace tally;
using namespace tally::test;

namespace {

struct SpotCashAccount : Comparison {
  SpotCashAccount() {
    AccountConfigured account;
    account.account = AccountId("acct");
    account.currency = "USDT";
    account.minimum_unit = one_cent;
    give(account);
    start();
    move("d1", LedgerReason::deposit, "1000");
  }
  void move(const char* key, LedgerReason reason, const char* amount) {
    give(InvestorLedgerUpdated{IdempotencyKey(key), InvestorId("ann"), {}, reason, Money::parse(amount), now});
  }
  std::vector<Message> balance(const char* cash, std::vector<Held> positions = {}) {
    if (!state().request) ask();
    VenueStateFolded folded = report(std::move(positions));
    folded.cash = Money::parse(cash);
    return give(folded);
  }
};

}  // namespace

TEST_CASE("Unexplained cash at the venue is a drift until it has an owner") {
  SpotCashAccount books;
  CHECK_FALSE(has<DriftDetected>(books.balance("1000")));
  const DriftDetected found = only<DriftDetected>(books.balance("1500"));
  CHECK(found.kind == DriftKind::cash);
  CHECK(found.amount == Money::whole(500));
  CHECK(found.currency.empty());
  CHECK_FALSE(has<DriftDetected>(books.balance("1500")));
  books.move("d2", LedgerReason::deposit, "500");
  CHECK(only<DriftResolved>(books.balance("1500")).resolution == DriftResolution::explained_by_fills);
  CHECK(books.state().drifts.empty());
}

TEST_CASE("Trades and their fees move the balance that is expected") {
  SpotCashAccount books;
  books.command("o1", "BTC", 3);
  OrderFilled fill = books.filled("o1", "BTC", 3);
  fill.kept = Quantity::parse("0.003");
  fill.fee = Money::parse("0.3");  // the fee in kind, valued at the fill price
  books.give(fill);
  CHECK(books.state().cash == Money::whole(700));
  CHECK(books.state().positions.at(ProductId("BTC")).ours == Quantity::parse("2.997"));
}

TEST_CASE("The proceeds of an external trade are not a separate drift, and are assigned with its position") {
  SpotCashAccount books;
  books.subscribe("sub-1", "BTC");
  books.fill("o1", "BTC", 5);
  CHECK(only<ReconciliationCompleted>(books.balance("500", {{"BTC", 5}})).clean);
  const DriftDetected sold = only<DriftDetected>(books.balance("680", {{"BTC", 3}}));  // 2 at 90
  CHECK(sold.kind == DriftKind::position);
  SECTION("an assignment at the trade's price leaves no cash drift") {
    books.assign(sold.drift, "sub-1", 90);
    CHECK_FALSE(has<DriftDetected>(books.balance("680", {{"BTC", 3}})));
  }
  SECTION("an assignment at another price leaves the difference as a cash drift") {
    books.assign(sold.drift, "sub-1", 80);
    CHECK(only<DriftDetected>(books.balance("680", {{"BTC", 3}})).amount == Money::whole(20));
  }
}

TEST_CASE("A cash drift is withdrawn while a position drift is open, and is detected again afterwards") {
  SpotCashAccount books;
  books.subscribe("sub-1", "BTC");
  const std::uint64_t found = only<DriftDetected>(books.balance("1500")).drift;
  const auto decided = books.balance("1410", {{"BTC", 1}});  // 1 at 90
  CHECK(only<DriftResolved>(decided).drift == found);
  const DriftDetected bought = only<DriftDetected>(decided);
  CHECK(bought.kind == DriftKind::position);
  books.assign(bought.drift, "sub-1", 90);
  CHECK(only<DriftDetected>(books.balance("1410", {{"BTC", 1}})).amount == Money::whole(500));
}

TEST_CASE("Cash is not reconciled if the venue reports no balance") {
  SpotCashAccount books;
  CHECK_FALSE(has<DriftDetected>(books.compare({})));
}

TEST_CASE("The balance is compared as soon as the last position drift ends, however it does") {
  SpotCashAccount books;
  // Bought 1 at 100, and received 500.
  CHECK(only<DriftDetected>(books.balance("1400", {{"BTC", 1}})).kind == DriftKind::position);
  SECTION("by a report") {
    books.fill("o1", "BTC", 1);
    ReportMismatched booked{ClientOrderId("o1"), ExecutionId("e1"), RuleId("NOT_WHOLE_LOTS"), "whole now"};
    booked.product = ProductId("BTC");
    booked.quantity = Quantity::whole(-1);
    CHECK(has<VenueStateRequested>(books.give(booked)));
  }
  SECTION("by a reconciliation during which another product traded") {
    books.ask();
    books.fill("o1", "ETH", 1);
    const auto decided = books.balance("1400", {{"ETH", 1}});
    CHECK(only<ReconciliationCompleted>(decided).clean);
    CHECK(has<VenueStateRequested>(decided));
  }
  const auto decided =
      books.balance("1400", {{books.state().positions.at(ProductId("BTC")).ours == Quantity{} ? "ETH" : "BTC", 1}});
  CHECK(only<DriftDetected>(decided).amount == Money::whole(500));
  CHECK_FALSE(has<VenueStateRequested>(decided));
}

TEST_CASE("A balance agrees within the broker's rounding, and that tolerance does not add up") {
  SpotCashAccount books;
  books.give(BrokerTermsReported{"sender", 5'000, Money::whole(1), books.now});
  books.balance("1000");
  OrderFilled fill = books.filled("o1", "BTC", 1);
  fill.fee = Money::parse("0.4");
  books.give(fill);
  for (const char* shown : {"899", "900", "899"}) CHECK_FALSE(has<DriftDetected>(books.balance(shown, {{"BTC", 1}})));
  CHECK(only<ReconciliationCompleted>(books.balance("898", {{"BTC", 1}})).cash->missing == Money::parse("1.6"));
  CHECK(only<ReconciliationCompleted>(books.balance("899", {{"BTC", 1}})).clean);
  CHECK(books.state().drifts.empty());
}

TEST_CASE("A coin balance may lack the decimals that the broker does not show") {
  SpotCashAccount books;
  books.give(BrokerTermsReported{"sender", 5'000, Money::parse("0.00000001"), books.now});
  books.compare({});
  OrderFilled fill = books.filled("o1", "BTC", 1);
  fill.kept = Quantity::parse("0.000000005");
  books.give(fill);
  CHECK(only<ReconciliationCompleted>(books.compare({{"BTC", 1}})).clean);
  books.give(fill);
  CHECK_FALSE(only<ReconciliationCompleted>(books.compare({{"BTC", 2}})).clean);
}

TEST_CASE("A slow broker process gets twice the time for its next attempt") {
  SpotCashAccount books;
  books.give(BrokerTermsReported{"sender", 5'000, {}, books.now});
  const DeadlineSet retry = only<DeadlineSet>(books.answer({}, false));
  const DeadlineSet timeout = only<DeadlineSet>(books.reach(retry));
  CHECK(timeout.at == books.now + 60 * ns_per_s);
  books.answer({});
  CHECK(books.state().clean_to == books.now);
}
