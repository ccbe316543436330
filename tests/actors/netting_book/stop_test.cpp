// Tests of trading halts in the netting book. Entries in the halted scope are cancelled at once. Other subscriptions that share
// an order with them keep their intents.
//
// In the fixture, wish() builds an intent from its exit and entry quantities, and give() submits inputs and returns the emitted
// events as text. "a#1=2" stands for a quantity of 2 of subscription a's first intent.
#include "tests/support/catch.hpp"
#include "tests/actors/netting_book/book.hpp"

using namespace tally;
using Lines = Book::Lines;

namespace {

OpeningsCancelRequested stop(const Book& book, ScopeKind kind = ScopeKind::account, const char* name = "") {
  return {IdempotencyKey("k"), book.product(), {kind, *name ? Symbol(name) : Symbol()}};
}

// The notice of a halt, which returns no quantity. `rows` lists the intents in the halt's scope.
std::string notice(const char* rows) { return std::string("returned BTC-USD#0 SIGNALS_STOPPED ") + rows; }

}  // namespace

TEST_CASE("An order with a halted entry is cancelled at once, and its unfilled quantity is returned") {
  Book book = Book::ready();
  book.give({book.wish("a", "0", "4"), book.wish("b", "0", "2")});
  book.give({book.approved(1)});
  book.give({book.fill(1, Side::buy, "3")});
  CHECK(book.give({stop(book)}) == Lines{notice("a#1=0 b#1=0"), "cancel BTC-USD#1"});
  CHECK(book.give({stop(book)}) == Lines{notice("a#1=0 b#1=0")});  // the broker session retries the cancel itself
  CHECK(book.give({book.order_canceled(1, "3")}) == Lines{"returned BTC-USD#1 OPENINGS_STOPPED a#1=2 b#1=1"});
  CHECK(book.state().open.empty());
}

TEST_CASE("When a shared order is cancelled for a halt, the other intents are returned for a retry") {
  Book book = Book::ready();
  book.give({book.wish("a", "0", "4"), book.wish("b", "0", "2"), book.wish("c", "2", "0")});
  book.give({book.approved(1)});
  const auto [kind, name] = GENERATE(table<ScopeKind, const char*>(
      {{ScopeKind::subscription, "a"}, {ScopeKind::investor, "inv-a"}, {ScopeKind::source, "src-a"}}));
  CHECK(book.give({stop(book, kind, name)}) == Lines{notice("a#1=0"), "cancel BTC-USD#1"});
  CHECK(book.give({book.order_canceled(1, "8")}) ==
        (Lines{"returned BTC-USD#1 OPENINGS_STOPPED a#1=4", "returned BTC-USD#1 ASK_AGAIN b#1=2 c#1=2"}));
}

TEST_CASE("A halt does not cancel an order that has only exits") {
  Book book = Book::ready();
  book.give({book.wish("a", "-4", "0"), book.wish("b", "-2", "0")});
  book.give({book.approved(1)});
  CHECK(book.give({stop(book)}) == Lines{notice("a#1=0 b#1=0")});
  CHECK(book.give({book.fill(1, Side::sell, "6")}) == Lines{"split BTC-USD#1 -6 a=-4 b=-2"});
}

TEST_CASE("A halt does not cancel an order that has no intent in its scope") {
  Book book = Book::ready();
  book.give({book.wish("a", "0", "4")});
  book.give({book.approved(1)});
  CHECK(book.give({stop(book, ScopeKind::investor, "inv-b")}) == Lines{});
}

TEST_CASE("A halt cancels the order of a reversal") {
  Book book = Book::ready();
  book.give({book.wish("a", "-3", "-3")});
  book.give({book.approved(1)});
  CHECK(book.give({stop(book)}) == Lines{notice("a#1=0"), "cancel BTC-USD#1"});  // any fill could exceed the exit quantity
  book.give({book.fill(1, Side::sell, "1")});
  CHECK(book.give({book.order_canceled(1, "5")}) == Lines{"returned BTC-USD#1 OPENINGS_STOPPED a#1=-5"});
}

TEST_CASE("A halt returns the entry part of intents that wait for a batch") {
  Book book = Book::ready();
  book.give({book.wish("a", "0", "4")});
  book.give({book.approved(1)});
  book.give({book.wish("b", "0", "2"), book.wish("c", "-1", "-2")});
  CHECK(book.give({stop(book)}) ==
        (Lines{notice("a#1=0 b#1=0 c#1=0"), "returned BTC-USD#0 OPENINGS_STOPPED b#1=2 c#1=-2", "cancel BTC-USD#1"}));
  CHECK(book.give({book.order_canceled(1, "4")}) ==
        (Lines{"returned BTC-USD#1 OPENINGS_STOPPED a#1=4", "formed BTC-USD#2 c#1:-1/0"}));
}

TEST_CASE("Subscriptions with open or waiting exits are notified of a halt at once, and the exits continue") {
  Book book = Book::ready();
  book.give({book.wish("a", "-4", "0"), book.wish("b", "-1", "0")});
  book.give({book.approved(1)});
  book.give({book.wish("c", "0", "2")});
  CHECK(book.give({stop(book, ScopeKind::subscription, "a")}) == Lines{notice("a#1=0")});
  CHECK(book.give({stop(book)}) == (Lines{notice("a#1=0 b#1=0 c#1=0"), "returned BTC-USD#0 OPENINGS_STOPPED c#1=2"}));
  CHECK(book.state().shared.waiting.empty());
  CHECK(book.give({book.fill(1, Side::sell, "5")}) == Lines{"split BTC-USD#1 -5 a=-4 b=-1"});
}

TEST_CASE("An exit in the netting window is notified of a halt even without an open batch") {
  Book book;
  Book::Settings gathers;
  gathers.window_ms = 200;
  book.define(gathers);
  book.give({book.wish("a", "-4", "0")});
  CHECK(book.give({stop(book)}) == Lines{notice("a#1=0")});
}

TEST_CASE("A halt returns an entry that waits for a mid price, and the other side then needs none") {
  Book book = Book::ready();
  book.wait_ms(60'000);
  book.give({book.wish("a", "0", "4"), book.wish("b", "0", "-2"), book.wish("c", "-1", "0")});
  CHECK(book.give({stop(book, ScopeKind::subscription, "a")}) ==
        (Lines{notice("a#1=0"), "returned BTC-USD#0 OPENINGS_STOPPED a#1=4", "formed BTC-USD#1 b#1:0/-2 c#1:-1/0"}));
}

TEST_CASE("A batch that is halted during its risk check is never ordered") {
  Book book = Book::ready();
  book.give({book.wish("a", "0", "4"), book.wish("c", "1", "0")});
  CHECK(book.give({stop(book, ScopeKind::subscription, "a")}) == Lines{notice("a#1=0")});
  CHECK(book.give({book.approved(1)}) ==
        (Lines{"returned BTC-USD#1 OPENINGS_STOPPED a#1=4", "returned BTC-USD#1 ASK_AGAIN c#1=1"}));
}

TEST_CASE("A resumed netting book drops its queued entries, but not its exits") {
  Book book = Book::ready();
  SECTION("before it formed a batch") {
    CHECK(book.give_late({book.wish("a", "-1", "-2"), book.wish("b", "0", "2")}, 60'000) ==
          (Lines{"returned BTC-USD#0 STALE a#1=-2 b#1=2", "formed BTC-USD#1 a#1:-1/0"}));
  }
  SECTION("after the risk approval") {
    book.give({book.wish("a", "0", "4"), book.wish("c", "1", "0")});
    CHECK(book.give_late({book.approved(1)}, 60'000) ==
          (Lines{"returned BTC-USD#1 STALE a#1=4", "returned BTC-USD#1 ASK_AGAIN c#1=1"}));
  }
}

TEST_CASE("An approval from a resumed risk authority opens no position, however short the delay") {
  Book book = Book::ready();
  book.give({book.wish("a", "0", "4"), book.wish("c", "1", "0")});
  book.wait_ms(5'000);
  book.resumed = book.now;
  CHECK(book.give({book.approved(1)}) == (Lines{"returned BTC-USD#1 STALE a#1=4", "returned BTC-USD#1 ASK_AGAIN c#1=1"}));
}

TEST_CASE("Entries queued behind a batch whose risk check timed out are returned with it, and exits continue") {
  Book book = Book::ready();
  book.give({book.wish("a", "0", "4")});
  CHECK(book.give({book.wish("b", "0", "2"), book.wish("c", "-3", "0")}) == Lines{});
  book.wait_ms(10'001);
  CHECK(book.give({book.mid("100")}) == (Lines{"returned BTC-USD#1 NOT_JUDGED a#1=4", "returned BTC-USD#0 STALE b#1=2"}));
  CHECK(book.give({book.mid("100")}) == Lines{"formed BTC-USD#2 c#1:-3/0"});
}
