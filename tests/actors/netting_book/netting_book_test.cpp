// Every decision of the netting book, as examples.
#include "messages/assert.hpp"
#include "messages/stored.hpp"
#include "tests/support/catch.hpp"
#include "tests/actors/netting_book/book.hpp"

using namespace tally;
using Lines = Book::Lines;

TEST_CASE("The intents of one entry form one batch, ascending by intent, and wait for risk") {
  Book book = Book::ready();
  const Lines lines = book.give({book.wish("b", "0", "6"), book.wish("a", "-1", "-2"), book.wish("c", "0", "2")});
  CHECK(lines == Lines{"formed BTC-USD#1 a#1:-1/-2 b#1:0/6 c#1:0/2"});
}

TEST_CASE("A one-sided batch is ordered whole once risk approved it") {
  Book book = Book::ready();
  book.give({book.wish("a", "0", "6"), book.wish("b", "0", "6"), book.wish("c", "0", "2")});
  CHECK(book.give({book.approved(1)}) == Lines{"ordered BTC-USD#1 buy 14"});
  CHECK(book.give({book.approved(1)}) == Lines{});  // a retry changes nothing
}

TEST_CASE("Fills of ten lots, then one, then three over weights 6, 6 and 2 take nothing back") {
  Book book = Book::ready();
  book.give({book.wish("a", "0", "6"), book.wish("b", "0", "6"), book.wish("c", "0", "2")});
  book.give({book.approved(1)});
  const Lines ten = book.give({book.fill(1, Side::buy, "10")});
  CHECK((ten == Lines{"split BTC-USD#1 10 a=5 b=4 c=1"} || ten == Lines{"split BTC-USD#1 10 a=4 b=5 c=1"}));
  const bool a_first = ten[0].find("a=5") != std::string::npos;
  CHECK(book.give({book.fill(1, Side::buy, "1")}) == Lines{a_first ? "split BTC-USD#1 1 b=1" : "split BTC-USD#1 1 a=1"});
  CHECK(book.give({book.fill(1, Side::buy, "3")}) == Lines{"split BTC-USD#1 3 a=1 b=1 c=1"});
  CHECK(book.state().open.empty());
  CHECK(book.state().position == qty("14"));
}

TEST_CASE("Two opposite wishes of the same size net to zero: no order leaves") {
  Book book = Book::ready();
  book.give({book.wish("a", "0", "5"), book.wish("b", "0", "-5")});
  CHECK(book.give({book.approved(1)}) == Lines{"crossed BTC-USD#1 5 at 100 a=5 b=-5"});
  CHECK(book.state().open.empty());
  CHECK(book.state().position == Quantity{});
}

TEST_CASE("What offsets is crossed at the mid, the rest is ordered, and both are one sequence") {
  Book book = Book::ready();
  book.give({book.wish("a", "0", "6"), book.wish("b", "0", "6"), book.wish("c", "0", "2"), book.wish("s", "-4", "-6")});
  const Lines lines = book.give({book.approved(1)});
  REQUIRE(lines.size() == 2);
  const std::string cross = "crossed BTC-USD#1 10 at 100 ";
  CHECK((lines[0] == cross + "a=5 b=4 c=1 s=-10" || lines[0] == cross + "a=4 b=5 c=1 s=-10"));
  CHECK(lines[1] == "ordered BTC-USD#1 buy 4");
  CHECK(book.state().position == Quantity{});
  CHECK(book.give({book.fill(1, Side::buy, "1")}).at(0).find("=1") != std::string::npos);
  CHECK(book.give({book.fill(1, Side::buy, "3")}) == Lines{"split BTC-USD#1 3 a=1 b=1 c=1"});
}

TEST_CASE("A cross is fee-free, at one price for both sides, and says where the mid came from") {
  Book book = Book::ready();
  book.give({book.wish("a", "0", "2"), book.wish("b", "0", "-2")});
  const std::vector<Event> out = book.step({book.approved(1)});
  const auto& settled = std::get<InternalNettingSettled>(out.at(0).body);
  CHECK(settled.execution.text() == "cross:BTC-USD#1");
  CHECK(settled.mid_source == "sim:top");
  CHECK(settled.book_hash == 7);
  REQUIRE(settled.rows.size() == 2);
  CHECK(settled.rows[0].cash == money("-200"));
  CHECK(settled.rows[1].cash == money("200"));
  CHECK(settled.rows[0].fee == Money{});
  REQUIRE(settled.sources.size() == 2);
  CHECK(settled.sources[0].quantity == qty("2"));
  CHECK(settled.sources[1].quantity == qty("-2"));
}

TEST_CASE("What arrives while a batch executes forms the next one") {
  Book book = Book::ready();
  book.give({book.wish("a", "0", "3")});
  book.give({book.approved(1)});
  CHECK(book.give({book.wish("b", "0", "1")}) == Lines{});
  CHECK(book.give({book.wish("c", "0", "1")}) == Lines{});
  CHECK(book.give({book.fill(1, Side::buy, "2")}) == Lines{"split BTC-USD#1 2 a=2"});
  CHECK(book.give({book.fill(1, Side::buy, "1")}) == Lines{"split BTC-USD#1 1 a=1", "formed BTC-USD#2 b#1:0/1 c#1:0/1"});
}

TEST_CASE("A window gathers what arrives within it") {
  Book book;
  book.define({.window_ms = 250});
  book.give({book.mid("100")});
  CHECK(book.give({book.wish("a", "0", "3")}) == Lines{"deadline window:1 in 250"});
  book.wait_ms(100);
  CHECK(book.give({book.wish("b", "0", "1")}) == Lines{});
  book.wait_ms(150);
  CHECK(book.give({book.reached("window:0")}) == Lines{});
  CHECK(book.give({book.reached("window:1")}) == Lines{"formed BTC-USD#1 a#1:0/3 b#1:0/1"});
  CHECK(book.give({book.wish("c", "0", "1")}) == Lines{"deadline window:2 in 250"});

  SECTION("a window that ends while a batch executes forms its batch when that is over") {
    book.give({book.approved(1)});
    CHECK(book.give({book.reached("window:2")}) == Lines{});
    CHECK(book.give({book.fill(1, Side::buy, "4")}) == Lines{"split BTC-USD#1 4 a=3 b=1", "formed BTC-USD#2 c#1:0/1"});
  }
  SECTION("a window whose wishes were all cancelled ends with them") {
    CHECK(book.give({book.cancel("c")}) == Lines{"returned BTC-USD#0 CANCELLED c#1=1"});
    CHECK(book.give({book.reached("window:2")}) == Lines{});
    CHECK(book.give({book.wish("d", "0", "1")}) == Lines{"deadline window:3 in 250"});
  }
}

TEST_CASE("Risk's denials take openings out before anything is crossed or ordered") {
  Book book = Book::ready();
  book.give({book.wish("a", "0", "5"), book.wish("b", "2", "4"), book.wish("c", "-3", "0")});
  const auto denied = [&](std::vector<IntentId> intents) {
    return RiskRejected{book.batch(1), RuleId("POSITION_LIMIT_EXCEEDED"), "too much", std::move(intents)};
  };

  SECTION("a pure opening leaves the batch, a wish that also closes stays with that part") {
    const Lines lines = book.give({denied({intent("a"), intent("b")}), book.approved(book.batch(1), ApprovalScope::closing)});
    CHECK(lines == Lines{"crossed BTC-USD#1 2 at 100 b=2 c=-2", "ordered BTC-USD#1 sell 1"});
    // b got all that risk left of its wish, so nothing of it is given back.
    CHECK(book.give({book.fill(1, Side::sell, "1")}) == Lines{"split BTC-USD#1 -1 c=-1"});
  }
  SECTION("one direction only") {
    CHECK(book.give({denied({intent("a")}), book.approved(1)}) ==
          Lines{"crossed BTC-USD#1 3 at 100 b=3 c=-3", "ordered BTC-USD#1 buy 3"});
  }
}

TEST_CASE("A batch of which risk leaves nothing is over, and the next one forms") {
  Book book = Book::ready();
  book.give({book.wish("a", "0", "5")});
  book.give({book.wish("b", "0", "2")});
  const RiskRejected denied{book.batch(1), RuleId("TRADING_HALTED"), "halted", {intent("a")}};
  CHECK(book.give({denied}) == Lines{"formed BTC-USD#2 b#1:0/2"});
}

namespace {

DriftDetected drift(const char* difference) {
  DriftDetected detected;
  detected.drift = 1;
  detected.product = ProductId("BTC-USD");
  detected.difference = qty(difference);
  return detected;
}

// `name` holds what was wished for, at 100.
void hold(Book& book, const char* name, const char* quantity, std::uint64_t number) {
  book.give({book.wish(name, "0", quantity, number)});
  const BatchId batch = book.state().open.at(0).id;
  book.give({book.approved(batch)});
  const bool buys = quantity[0] != '-';
  book.give({book.fill(batch, buys ? Side::buy : Side::sell, buys ? quantity : quantity + 1)});
}

}  // namespace

TEST_CASE("A closing order never sends more than the provider holds; what stays back is given back as DRIFT_OPEN") {
  Book book = Book::ready();
  hold(book, "a", "10", 1);
  SECTION("all of it is gone at the provider: no order leaves") {
    book.give({drift("-10")});
    CHECK(book.give({book.wish("a", "-10", "0", 2)}) ==
          Lines{"alert EXIT_HELD BTC-USD", "returned BTC-USD#0 DRIFT_OPEN a#2=-10", "deadline hold in 180000"});
    CHECK(book.state().open.empty());
  }
  SECTION("a part is gone") {
    book.give({drift("-4")});
    CHECK(book.give({book.wish("a", "-10", "0", 2)}).at(1) == "returned BTC-USD#0 DRIFT_OPEN a#2=-4");
    CHECK(book.give({book.approved(2)}) == Lines{"ordered BTC-USD#2 sell 6"});
  }
  SECTION("half a lot counts as one") {
    book.give({drift("-0.5")});
    book.give({book.wish("a", "-10", "0", 2)});
    CHECK(book.give({book.approved(2)}) == Lines{"ordered BTC-USD#2 sell 9"});
    CHECK(book.give({book.fill(2, Side::sell, "2")}) == Lines{"split BTC-USD#2 -2 a=-2"});
    CHECK(book.give({book.fill(2, Side::sell, "7")}) == Lines{"split BTC-USD#2 -7 a=-7", "returned BTC-USD#2 DRIFT_OPEN a#2=-1"});
    CHECK(book.state().open.empty());
    CHECK(book.state().position == qty("1"));
  }
  SECTION("more than the books is no reason to hold anybody") {
    book.give({drift("3")});
    book.give({book.wish("a", "-10", "0", 2)});
    CHECK(book.give({book.approved(2)}) == Lines{"ordered BTC-USD#2 sell 10"});
  }
  SECTION("the oldest exit bears what is missing") {
    hold(book, "b", "5", 1);
    book.give({drift("-5")});
    book.give({book.wish("a", "-10", "0", 2)});
    CHECK(book.give({book.approved(3)}) == Lines{"ordered BTC-USD#3 sell 5"});
    book.give({book.withdrawal("b", "-5", 2)});
    CHECK(book.give({book.approved(book.batch(1, BatchKind::withdrawal))}) == Lines{"ordered BTC-USD#w1 sell 5"});
  }
  SECTION("the last exit bears less than a lot") {
    hold(book, "b", "5", 1);
    book.give({drift("-0.5")});
    book.give({book.wish("a", "-10", "0", 2)});
    CHECK(book.give({book.approved(3)}) == Lines{"ordered BTC-USD#3 sell 10"});
    book.give({book.withdrawal("b", "-5", 2)});
    CHECK(book.give({book.approved(book.batch(1, BatchKind::withdrawal))}) == Lines{"ordered BTC-USD#w1 sell 4"});
  }
  SECTION("once the drift has an owner the flat closes what is left") {
    book.give({drift("-10")});
    DriftResolved resolved;
    resolved.drift = 1;
    resolved.product = book.product();
    resolved.quantity = qty("-4");
    resolved.resolution = DriftResolution::assigned;
    book.give({resolved});
    book.give({book.wish("a", "-6", "0", 2)});
    CHECK(book.give({book.approved(2)}) == Lines{"ordered BTC-USD#2 sell 6"});
  }
}

// The broker holds 5.5: a's 10, less c's short position of 4, less the drift. A sale of 9 leaves it short by 3.5, which c owns. A
// sale of 10 would leave it short by 4.5, which is more than anybody owns.
TEST_CASE("Without a mid, an exit may exceed the broker's net position, but only by what other subscriptions are short") {
  Book book = Book::ready();
  hold(book, "a", "10", 1);
  hold(book, "c", "-4", 1);
  book.give({drift("-0.5")});
  book.wait_ms(10'000);
  book.give({book.wish("a", "-10", "0", 2), book.wish("c", "4", "0", 2)});
  book.wait_out_mid();
  CHECK(book.give({book.approved(3)}) == Lines{"ordered BTC-USD#3 sell 9"});
  CHECK(book.give({book.fill(3, Side::sell, "9")}) ==
        Lines{"split BTC-USD#3 -9 a=-9", "returned BTC-USD#3 DRIFT_OPEN a#2=-1", "formed BTC-USD#4 c#2:4/0"});
  CHECK(book.give({book.approved(4)}) == Lines{"ordered BTC-USD#4 buy 4"});
  book.give({book.fill(4, Side::buy, "4")});
  CHECK(book.state().position + book.state().drift == qty("0.5"));  // the broker is not short after both exits
}

TEST_CASE("An exit does not exceed the broker's position if whole lots and a fraction are missing") {
  Book book = Book::ready();
  hold(book, "a", "10", 1);
  book.give({drift("-3.5")});
  book.give({book.wish("a", "-10", "0", 2)});
  CHECK(book.give({book.approved(2)}) == Lines{"ordered BTC-USD#2 sell 6"});
}

TEST_CASE("A fill of a batch that is forgotten stops nothing: it is said to be nobody's") {
  Book book = Book::ready();
  for (std::uint64_t n = 1; n <= NettingBook::ended_max + 1; ++n) {
    book.give({book.wish("a", "0", "5", n)});
    book.give({book.approved(n)});
    book.give({book.order_canceled(n, "5")});
  }
  const std::vector<Event> out = book.step({book.fill(1, Side::buy, "2", "100", "0.5")});
  REQUIRE(out.size() == 1);
  const auto& nobodys = std::get<FillCorrected>(out[0].body);
  CHECK(nobodys.rows.empty());
  CHECK(nobodys.quantity == qty("2"));
  CHECK(nobodys.cash == money("200.5"));
  CHECK(nobodys.fee == money("-0.5"));
  CHECK(book.state().position == Quantity{});
  CHECK(book.give({book.fill(2, Side::buy, "2")}).at(0) == "split BTC-USD#2 2 a=2");
}

TEST_CASE("An approval that does not cover the batch is a broken law") {
  Book book = Book::ready();
  book.give({book.wish("a", "0", "5")});
  RiskApproved small = book.approved(1);
  small.buy = qty("4");
  CHECK_THROWS_AS(book.give({small}), LawBroken);
}

TEST_CASE("A wish that no batch has yet is given back at once when it is cancelled") {
  Book book = Book::ready();
  book.give({book.wish("a", "0", "3")});
  book.give({book.approved(1)});
  book.give({book.wish("b", "0", "2")});
  CHECK(book.give({book.cancel("b")}) == Lines{"returned BTC-USD#0 CANCELLED b#1=2"});
  CHECK(book.give({book.fill(1, Side::buy, "3")}) == Lines{"split BTC-USD#1 3 a=3"});
}

TEST_CASE("A cancelled wish and its successor in one entry: only the successor joins the batch") {
  Book book;
  book.define({.window_ms = 250});
  book.give({book.mid("100"), book.wish("a", "0", "3")});
  CHECK(book.give({book.cancel("a"), book.wish("a", "0", "-1", 2)}) == Lines{"returned BTC-USD#0 CANCELLED a#1=3"});
  CHECK(book.give({book.reached("window:1")}) == Lines{"formed BTC-USD#1 a#2:0/-1"});
}

TEST_CASE("What closes runs on when its wish is cancelled, and who asked hears of its end") {
  Book book;
  book.define({.window_ms = 250});
  book.give({book.mid("100"), book.wish("a", "-3", "0"), book.wish("b", "-2", "-4")});
  CHECK(book.give({book.cancel("a"), book.cancel("b")}) == Lines{"returned BTC-USD#0 CANCELLED b#1=-4"});
  CHECK(book.give({book.cancel("b")}) == Lines{});  // hears with its closing
  CHECK(book.give({book.reached("window:1")}) == Lines{"formed BTC-USD#1 a#1:-3/0 b#1:-2/0"});
  CHECK(book.give({book.approved(1)}) == Lines{"ordered BTC-USD#1 sell 5"});
  CHECK(book.give({book.fill(1, Side::sell, "5")}) ==
        Lines{"split BTC-USD#1 -5 a=-3 b=-2", "returned BTC-USD#1 FILLED a#1=0 b#1=0"});
}

TEST_CASE("An order is cancelled once all that closes is filled and nobody wants the rest") {
  Book book = Book::ready();
  book.give({book.wish("a", "-3", "-5")});
  book.give({book.approved(1)});
  CHECK(book.give({book.cancel("a")}) == Lines{});
  CHECK(book.give({book.fill(1, Side::sell, "2")}) == Lines{"split BTC-USD#1 -2 a=-2"});
  CHECK(book.give({book.fill(1, Side::sell, "2")}) == Lines{"split BTC-USD#1 -2 a=-2", "cancel BTC-USD#1"});
  CHECK(book.give({book.order_canceled(1, "4")}) == Lines{"returned BTC-USD#1 ORDER_CANCELED a#1=-4"});
}

TEST_CASE("What risk judges is executed as it was judged, whatever is cancelled meanwhile") {
  Book book = Book::ready();
  book.give({book.wish("a", "0", "3"), book.wish("b", "0", "-2"), book.wish("c", "0", "1")});

  SECTION("while risk judges") {
    CHECK(book.give({book.cancel("b")}) == Lines{});
    CHECK(book.give({book.approved(1)}) == Lines{"crossed BTC-USD#1 2 at 100 a=2 b=-2", "ordered BTC-USD#1 buy 2"});
  }
  SECTION("and where nobody wants the rest, its order is cancelled as it is given") {
    CHECK(book.give({book.cancel("a"), book.cancel("c")}) == Lines{});
    CHECK(book.give({book.approved(1)}) ==
          Lines{"crossed BTC-USD#1 2 at 100 a=2 b=-2", "ordered BTC-USD#1 buy 2", "cancel BTC-USD#1"});
  }
}

TEST_CASE("An ordered batch is cancelled at the venue only when everybody with something unfilled asked") {
  Book book = Book::ready();
  book.give({book.wish("a", "0", "3"), book.wish("b", "0", "3"), book.wish("s", "-1", "0")});
  book.give({book.approved(1)});
  CHECK(book.give({book.cancel("a")}) == Lines{});
  CHECK(book.give({book.cancel("s")}) == Lines{"returned BTC-USD#1 CANCELLED s#1=0"});  // crossed whole: nothing to wait for
  CHECK(book.give({book.cancel("b")}) == Lines{"cancel BTC-USD#1"});
  CHECK(book.give({book.cancel("b")}) == Lines{});  // once
  book.give({book.fill(1, Side::buy, "3")});
  CHECK(book.give({book.order_canceled(1, "2")}) == Lines{"returned BTC-USD#1 ORDER_CANCELED a#1=1 b#1=1"});
}

TEST_CASE("Who asked to cancel gets word when the order is executed whole after all") {
  Book book = Book::ready();
  book.give({book.wish("a", "0", "3"), book.wish("b", "0", "3")});
  book.give({book.approved(1)});
  book.give({book.cancel("a")});
  CHECK(book.give({book.fill(1, Side::buy, "6")}) == Lines{"split BTC-USD#1 6 a=3 b=3", "returned BTC-USD#1 FILLED a#1=0"});
  CHECK(book.give({book.cancel("b")}) == Lines{"returned BTC-USD#0 CANCELLED b#1=0"});
}

TEST_CASE("A rejected order gives every wish back, with the venue's words") {
  Book book = Book::ready();
  book.give({book.wish("a", "0", "3"), book.wish("b", "0", "1")});
  book.give({book.approved(1)});
  book.give({book.wish("c", "0", "1")});
  const std::vector<Event> out = book.step({book.order_rejected(1, "4")});
  const auto& returned = std::get<IntentsReturned>(out.at(0).body);
  CHECK(returned.rule.text() == "ORDER_REJECTED");
  CHECK(returned.reason == "VENUE_REJECTED: not enough margin");
  CHECK(returned.rows.size() == 2);
  CHECK(std::get<NettingBatchFormed>(out.at(1).body).batch.number == 2);
  CHECK(book.state().ended.empty());  // no fill of it can come
}

TEST_CASE("An order that never left was denied, not rejected") {
  const auto [rule, said] = GENERATE(table<const char*, const char*>(
      {{"SEND_REFUSED", "ORDER_DENIED"}, {"NOT_APPROVED", "ORDER_DENIED"}, {"VENUE_REJECTED", "ORDER_REJECTED"}}));
  Book book = Book::ready();
  book.give({book.wish("a", "0", "3")});
  book.give({book.approved(1)});
  OrderRejected rejected = book.order_rejected(1, "3");
  rejected.rule = RuleId(rule);
  CHECK(book.give({rejected}) == Lines{std::string("returned BTC-USD#1 ") + said + " a#1=3"});
  CHECK(book.state().open.empty());
  CHECK(book.state().ended.empty());  // no fill of it can come
}

TEST_CASE("What a withdrawal's order leaves untraded is said to be still wanted, whatever ended it") {
  Book book = Book::ready();
  const BatchId id = book.batch(1, BatchKind::withdrawal);
  book.give({book.withdrawal("w", "-5")});
  book.give({book.approved(id)});
  OrderRejected rejected = book.order_rejected(1, "5");
  rejected.batch = id;
  OrderCanceled canceled = book.order_canceled(1, "3");
  canceled.batch = id;
  SECTION("refused") {
    const auto out = book.step({rejected});
    CHECK(book.lines_of(out) == Lines{"returned BTC-USD#w1 ORDER_UNFILLED w#1=-5"});
    CHECK(std::get<IntentsReturned>(out.at(0).body).reason == "ORDER_REJECTED: VENUE_REJECTED: not enough margin");
  }
  SECTION("traded in part") {
    book.give({book.fill(id, Side::sell, "2")});
    CHECK(book.give({canceled}) == Lines{"returned BTC-USD#w1 ORDER_UNFILLED w#1=-3"});
  }
  SECTION("traded whole") {
    CHECK(book.give({book.fill(id, Side::sell, "5")}) ==
          (Lines{"split BTC-USD#w1 -5 w=-5", "returned BTC-USD#w1 FILLED w#1=0"}));
  }
}

TEST_CASE(
    "An order that closed short gives back what is unfilled; a late fill is still divided, and those who got of it are told") {
  Book book = Book::ready();
  book.give({book.wish("a", "0", "4"), book.wish("b", "0", "2")});
  book.give({book.approved(1)});
  book.give({book.fill(1, Side::buy, "3")});
  CHECK(book.give({book.order_canceled(1, "3")}) == Lines{"returned BTC-USD#1 ORDER_CANCELED a#1=2 b#1=1"});
  CHECK(book.state().open.empty());
  CHECK(book.give({book.fill(1, Side::buy, "3")}) ==
        (Lines{"split BTC-USD#1 3 a=2 b=1", "returned BTC-USD#1 LATE_FILL a#1=0 b#1=0"}));
  CHECK(book.state().ended.empty());
  CHECK(book.state().position == qty("6"));
  CHECK(book.give({book.fill(1, Side::buy, "1")}) == Lines{"nobody's 1"});
}

TEST_CASE("A fill that fits no batch of ours is nobody's, and changes nothing of the batch") {
  Book book = Book::ready();
  book.give({book.wish("a", "0", "4")});
  CHECK(book.give({book.fill(1, Side::buy, "1")}) == Lines{"nobody's 1"});  // not ordered yet
  book.give({book.approved(1)});
  CHECK(book.give({book.fill(2, Side::buy, "1")}) == Lines{"nobody's 1"});      // unknown
  CHECK(book.give({book.fill(1, Side::sell, "1")}) == Lines{"nobody's -1"});    // the other side
  CHECK(book.give({book.fill(1, Side::buy, "5")}) == Lines{"nobody's 5"});      // more than ordered
  CHECK(book.give({book.fill(1, Side::buy, "0.5")}) == Lines{"nobody's 0.5"});  // no whole lots
  CHECK(book.give({book.order_canceled(2, "1")}) == Lines{});
  CHECK(book.state().position == Quantity{});
  CHECK(book.give({book.fill(1, Side::buy, "4")}) == Lines{"split BTC-USD#1 4 a=4"});
}

TEST_CASE("What was set aside is folded and not decided: what waited for it is given back, and a fill is nobody's") {
  Book book = Book::ready();
  book.give({book.wish("a", "0", "4")});
  SECTION("an approval") { CHECK(book.fold({book.approved(1)}) == Lines{"returned BTC-USD#1 SET_ASIDE a#1=4"}); }
  SECTION("no verdict at all") {
    book.wait_ms(10'000);
    CHECK(book.give({book.mid("100")}) == Lines{});
    book.wait_ms(1);
    CHECK(book.give({book.mid("100")}) == Lines{"returned BTC-USD#1 NOT_JUDGED a#1=4"});
  }
  SECTION("the end of an order") {
    book.give({book.approved(1)});
    book.give({book.fill(1, Side::buy, "1")});
    CHECK(book.fold({book.order_canceled(1, "3")}) == Lines{"returned BTC-USD#1 SET_ASIDE a#1=3"});
  }
  SECTION("a fill, and the last one") {
    book.give({book.approved(1)});
    OrderFilled part = book.fill(1, Side::buy, "1");
    part.leaves_quantity = qty("3");
    CHECK(book.fold({part}) == Lines{"nobody's 1"});
    CHECK(book.fold({book.fill(1, Side::buy, "3")}) == Lines{"nobody's 3", "returned BTC-USD#1 SET_ASIDE a#1=4"});
    CHECK(book.state().position == Quantity{});
  }
  CHECK(book.state().open.empty());
  CHECK(book.state().undivided.empty());
  CHECK(book.give({book.wish("b", "0", "1")}).at(0).starts_with("formed BTC-USD#2"));
}

TEST_CASE("At most the newest ended batches are kept for late fills") {
  Book book = Book::ready();
  for (std::uint64_t n = 1; n <= NettingBook::ended_max + 1; ++n) {
    book.give({book.wish("a", "0", "4", n)});
    book.give({book.approved(n)});
    book.give({book.order_canceled(n, "4")});
  }
  CHECK(book.state().ended.size() == NettingBook::ended_max);
  CHECK(book.give({book.fill(1, Side::buy, "1")}) == Lines{"nobody's 1"});
  CHECK(book.give({book.fill(2, Side::buy, "1")}) == (Lines{"split BTC-USD#2 1 a=1", "returned BTC-USD#2 LATE_FILL a#2=0"}));
}

TEST_CASE("A withdrawal's reduction is a batch of its own beside the shared one, never crossed") {
  Book book = Book::ready();
  CHECK(book.give({book.wish("a", "0", "5"), book.withdrawal("w", "-2"), book.withdrawal("v", "-1")}) ==
        Lines{"formed BTC-USD#w1 w#1:-2/0", "formed BTC-USD#w2 v#1:-1/0", "formed BTC-USD#1 a#1:0/5"});
  CHECK(book.give({book.approved(1), book.approved(book.batch(1, BatchKind::withdrawal))}) ==
        Lines{"ordered BTC-USD#1 buy 5", "ordered BTC-USD#w1 sell 2"});
  // Who withdraws waits for word, whatever came of it.
  CHECK(book.give({book.fill(book.batch(1, BatchKind::withdrawal), Side::sell, "2")}) ==
        Lines{"split BTC-USD#w1 -2 w=-2", "returned BTC-USD#w1 FILLED w#1=0"});
  CHECK(book.state().open.size() == 2);
}

TEST_CASE("What is below a lot is given back, what is above is cut") {
  Book book = Book::ready();
  CHECK(book.give({book.wish("a", "0", "0.5")}) == Lines{"returned BTC-USD#0 BELOW_MIN_LOT a#1=0.5"});
  CHECK(book.give({book.wish("a", "1.5", "2", 2)}) == Lines{"formed BTC-USD#1 a#2:1.5/1.5"});
  book.give({book.approved(1)});
  CHECK(book.give({book.fill(1, Side::buy, "3")}) == Lines{"split BTC-USD#1 3 a=3", "returned BTC-USD#1 FILLED a#2=0.5"});
}

TEST_CASE("A fill's rows are exact in money: price, fee, whole units and residual") {
  Book book;
  book.define({.lot = "0.001", .multiplier = 2});
  book.give({book.wish("a", "0", "0.002"), book.wish("b", "0", "0.001")});
  book.give({book.approved(1)});
  const std::vector<Event> out = book.step({book.fill(1, Side::buy, "0.003", "12345.67", "1")});
  const auto& split = std::get<FillSplit>(out.at(0).body);
  REQUIRE(split.rows.size() == 2);
  CHECK(split.quantity == qty("0.003"));
  CHECK(split.rows[0].quantity == qty("0.002"));
  CHECK(split.rows[0].fee == money("0.666666666666666667"));
  CHECK(split.rows[1].fee == money("0.333333333333333333"));
  // -(12345.67 x 0.002 x 2) - 0.666...7 = -50.049346666666666667
  CHECK(split.rows[0].cash == money("-50.05"));
  CHECK(split.rows[0].residual == money("0.000653333333333333"));
  CHECK(split.rows[1].cash == money("-25.03"));
  CHECK(split.rows[1].residual == money("0.005326666666666667"));
}

TEST_CASE("A rebate is shared like a fee") {
  Book book = Book::ready();
  book.give({book.wish("a", "0", "-1"), book.wish("b", "0", "-2")});
  book.give({book.approved(1)});
  const std::vector<Event> out = book.step({book.fill(1, Side::sell, "3", "100", "-0.1")});
  const auto& split = std::get<FillSplit>(out.at(0).body);
  CHECK(split.rows[0].fee + split.rows[1].fee == money("-0.1"));
  CHECK(split.rows[0].cash + split.rows[0].residual + split.rows[0].fee == money("100"));
  CHECK(split.rows[1].cash + split.rows[1].residual + split.rows[1].fee == money("200"));
}

TEST_CASE("A fill's allocation records its lot and minimum unit, so that its rows are stored as columns") {
  const char* kept = GENERATE("0", "0.001");
  Book book;
  book.define({.lot = "0.001", .multiplier = 2});
  book.give({book.wish("a", "0", "0.2"), book.wish("b", "0", "0.1"), book.wish("c", "0", "0.7")});
  book.give({book.approved(1)});
  OrderFilled fill = book.fill(1, Side::buy, "0.9", "12345.67", "13.1");
  fill.kept = qty(kept);
  FillSplit split = std::get<FillSplit>(book.step({fill}).at(0).body);
  CHECK(split.lot == qty("0.001"));
  CHECK(split.minimum_unit == money("0.01"));
  const auto size = [](const FillSplit& whole) {
    std::vector<std::byte> bytes;
    store_message(whole, bytes);
    return bytes.size();
  };
  const std::size_t columns = size(split);
  split.rows[1].cash += Money::from_units(1);  // now they stand in full
  CHECK(columns + 3 * 15 < size(split));
}

TEST_CASE("Each source's part of a fill stands beside the rows") {
  Book book = Book::ready();
  book.give({book.wish("x1", "0", "2"), book.wish("x2", "0", "3"), book.wish("y1", "0", "4")});
  book.give({book.approved(1)});
  const std::vector<Event> out = book.step({book.fill(1, Side::buy, "9")});
  const auto& split = std::get<FillSplit>(out.at(0).body);
  REQUIRE(split.sources.size() == 2);
  CHECK(split.sources[0].source.text() == "src-x");
  CHECK(split.sources[0].quantity == qty("5"));
  CHECK(split.sources[1].quantity == qty("4"));
}

TEST_CASE("An assigned drift moves the book's position, an acknowledged one does not") {
  Book book = Book::ready();
  DriftResolved resolved;
  resolved.product = book.product();
  resolved.quantity = qty("-0.5");
  resolved.resolution = DriftResolution::acknowledged;
  book.give({resolved});
  CHECK(book.state().position == Quantity{});
  resolved.resolution = DriftResolution::assigned;
  book.give({resolved});
  CHECK(book.state().position == qty("-0.5"));
}

TEST_CASE("A book whose product is not defined refuses to form a batch") {
  Book book;
  CHECK_THROWS_AS(book.give({book.wish("a", "0", "1")}), LawBroken);
}
