// Tenders, mergers for cash and stock, and rights issues.
#include "tests/actors/treasury/accounting/fact_account.hpp"

using namespace tally;
using namespace tally::account;

TEST_CASE("A tender takes its quantity from the longs, is booked once, and can be reversed") {
  FactAccount a;
  a.hold({{"ann", "90"}, {"bob", "30"}, {"cy", "-20"}});
  AccountFact offer = a.fact(FactKind::cash_offer);
  offer.price = Price::whole(110);
  offer.quantity = Quantity::whole(101);
  CHECK(a.book(offer) == "FACT_MISMATCH");
  offer.quantity = Quantity::whole(40);
  REQUIRE(a.book(offer).empty());
  REQUIRE(a.book(offer).empty());
  CHECK(a.of("ann").position == Quantity::whole(60));
  CHECK(a.of("ann").realized == money("300"));
  CHECK(a.of("bob").position == Quantity::whole(20));
  CHECK(a.of("cy").position == Quantity::whole(-20));
  CHECK_FALSE(a.of("ann").ended);
  a.check_books();
  REQUIRE(a.reverse(1).empty());
  CHECK(cost_basis(a.of("ann").lots, 1) == money("9000"));
  a.check_books();
}

TEST_CASE("A merger for cash and stock divides the cost basis by the value of the two parts") {
  FactAccount a;
  AccountFact merger = a.split(1, 2);
  merger.kind = FactKind::share_exchange;
  merger.into = a.define("N", "180");
  merger.price = Price::whole(120);
  a.hold({{"ann", "100"}, {"cy", "-41"}});
  merger.effective_at = a.rig.now;
  merger.per_unit = money("120");
  CHECK(a.book(merger) == "FACT_INVALID");
  merger.per_unit = money("30");
  REQUIRE(a.book(merger).empty());
  CHECK(a.of("ann.N").position == Quantity::whole(50));
  CHECK(cost_basis(a.of("ann.N").lots, 1) == money("7500"));
  CHECK(a.of("ann.N").realized == money("500"));
  CHECK(a.equity("cy") == Money::whole(FactAccount::capital - 41 * 20));
  a.check_books();
}

TEST_CASE("Subscribed shares cost the rights that were used plus the subscription price") {
  FactAccount a;
  AccountFact subscription = a.split(1, 5);
  subscription.kind = FactKind::share_exchange;
  subscription.into = a.define("N", "520");
  subscription.per_unit = money("-4");
  a.hold({{"ann", "100"}});
  subscription.effective_at = a.rig.now;
  CHECK(a.book(subscription) == "FACT_INVALID");
  subscription.quantity = Quantity::whole(50);
  REQUIRE(a.book(subscription).empty());
  CHECK(a.of("ann").position == Quantity::whole(50));
  CHECK(a.of("ann.N").position == Quantity::whole(10));
  CHECK(cost_basis(a.of("ann.N").lots, 1) == money("5200"));
  CHECK(a.equity("ann") == Money::whole(FactAccount::capital));
  a.check_books();
}
