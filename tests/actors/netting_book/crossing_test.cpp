// The price at which opposite intents are crossed, and which intents are netted together.
#include "actors/netting_book/protection.hpp"
#include "tests/actors/netting_book/book.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

constexpr std::int64_t night_ms = 17 * 3'600'000;

// The market closes now, at a mid of 100.
Book book_at_close() {
  Book book = Book::ready();
  book.give({MarketHoursReported{book.product(), {book.now, book.now + night_ms * ns_per_ms}, book.now}});
  return book;
}

}  // namespace

TEST_CASE("Opposite intents wait for a current mid, and are crossed at it") {
  const auto [state, mid, age_ms] = GENERATE(table<BookState, const char*, std::int64_t>({{BookState::locked, "100", 0},
                                                                                          {BookState::crossed, "100", 0},
                                                                                          {BookState::one_sided, "100", 0},
                                                                                          {BookState::missing, "100", 0},
                                                                                          {BookState::two_sided, "0", 0},
                                                                                          {BookState::two_sided, "100", 4'001}}));
  Book book;
  book.define({});
  book.give({book.mid(mid, state)});
  book.wait_ms(age_ms);
  CHECK(book.give({book.wish("a", "0", "5"), book.wish("b", "0", "-3")}) == Book::Lines{"deadline mid:1 in 0"});
  book.give({book.mid("101"), book.reached("mid:1")});
  CHECK(book.give({book.approved(1)}) == Book::Lines{"crossed BTC-USD#1 3 at 101 a=3 b=-3", "ordered BTC-USD#1 buy 2"});
}

TEST_CASE("A bar's close is never crossed at before the host has been asked for a newer price") {
  Book book = Book::ready();
  const auto of_bar = [&](const char* price, BookState state) {
    MidPriceCaptured mid = book.mid(price, state);
    mid.source = "venue:bar-close";
    return mid;
  };
  book.give({of_bar("100", BookState::two_sided)});
  CHECK(book.give({book.wish("a", "0", "5"), book.wish("b", "0", "-5")}) == Book::Lines{"deadline mid:1 in 0"});
  book.give({of_bar("90", GENERATE(BookState::two_sided, BookState::locked)), book.reached("mid:1")});
  CHECK(book.give({book.approved(1)}) == Book::Lines{"crossed BTC-USD#1 5 at 90 a=5 b=-5"});
}

TEST_CASE("If no newer mid comes, a recent one is used, but never a delayed quote") {
  const auto [age_ms, age_ms_max, expected] = GENERATE(table<std::int64_t, std::int64_t, const char*>({
      {56'000, 60'000, "crossed BTC-USD#1 5 at 100 a=5 b=-5"},
      {27'000, 30'000, "ordered BTC-USD#1 sell 5"},
      {1'200'000, 1'800'000, "ordered BTC-USD#1 sell 5"},
  }));
  Book book = Book::ready();
  book.define({.mid_age_ms_max = age_ms_max});
  book.wait_ms(age_ms);
  const Time began = book.now;
  book.give({book.wish("a", "0", "5"), book.wish("b", "0", "-5")});
  book.wait_out_mid();
  CHECK(book.now - began <= 4 * ns_per_s);
  CHECK(book.give({book.approved(1)}) == Book::Lines{expected});
}

TEST_CASE("Without a mid, both sides trade at the broker, the exit first") {
  Book book;
  book.define({});
  book.give({book.wish("a", "0", "-6"), book.wish("b", "4", "2"), book.wish("c", "0", "3")});
  CHECK(book.wait_out_mid() == Book::Lines{"alert MID_UNAVAILABLE BTC-USD", "formed BTC-USD#1 b#1:4/2 c#1:0/3"});
  CHECK(book.give({book.approved(1)}) == Book::Lines{"ordered BTC-USD#1 buy 9"});
  CHECK(book.give({book.fill(1, Side::buy, "9")}) == Book::Lines{"split BTC-USD#1 9 b=6 c=3", "formed BTC-USD#2 a#1:0/-6"});
}

TEST_CASE("Opposite entries in a closed market are crossed at the first mid after the open") {
  Book book = book_at_close();
  book.give({book.wish("a", "0", "5"), book.wish("b", "0", "-5")});
  book.wait_ms(night_ms - 1'000);
  CHECK(book.give({book.mid("95")}).empty());
  book.wait_ms(1'000);
  book.give({book.reached("mid:1")});
  book.wait_ms(100);
  book.give({book.mid("90")});
  CHECK(book.give({book.approved(1)}) == Book::Lines{"crossed BTC-USD#1 5 at 90 a=5 b=-5"});
}

TEST_CASE("A quote from just before the open is no price for a cross, however recent it is") {
  Book book = book_at_close();
  book.give({book.wish("a", "0", "5"), book.wish("b", "0", "-5")});
  book.wait_ms(night_ms - 1'000);
  book.give({book.mid("95")});
  book.wait_out_mid();
  CHECK(book.give({book.approved(1)}) == Book::Lines{"ordered BTC-USD#1 sell 5"});
}

TEST_CASE("An exit in a closed market is sent at once, although an opposite entry waits for the open") {
  Book book = book_at_close();
  book.give({book.wish("a", "0", "5"), book.wish("b", "0", "-2")});
  book.give({book.wish("c", "-5", "0")});
  CHECK(book.give({book.approved(1)}) == Book::Lines{"ordered BTC-USD#1 sell 7"});
}

TEST_CASE("An exit that waits overnight behind an opposite exit is reported as needing a node") {
  Book book = book_at_close();
  book.give({InstrumentReported{book.product(), {}, {}, {}, {}, {}, {}, true, "", book.now}});
  book.give({book.wish("a", "-5", "0")});
  book.give({book.approved(1)});
  CHECK(why_exit_needs_node(book.state()) == nullptr);
  book.give({book.wish("b", "3", "0")});
  CHECK(why_exit_needs_node(book.state()) != nullptr);
}

TEST_CASE("An entry that is cancelled while it waits for the open is not traded, and no longer holds the other") {
  Book book = book_at_close();
  book.give({book.wish("a", "0", "5"), book.wish("b", "0", "-5")});
  book.give({book.cancel("a")});
  CHECK(book.give({book.approved(1)}) == Book::Lines{"ordered BTC-USD#1 sell 5"});
}

TEST_CASE("A batch that is approved after its market has closed is not crossed") {
  Book book = Book::ready();
  book.give({book.wish("a", "5", "0"), book.wish("b", "-5", "0")});
  book.give({MarketHoursReported{book.product(), {book.now, book.now + ns_per_day}, book.now}});
  CHECK(book.give({book.approved(1)}) == Book::Lines{"returned BTC-USD#1 ASK_AGAIN a#1=5 b#1=-5"});
}

TEST_CASE("The signals of one close share a batch, even if the node fails before the last of them") {
  const bool node_fails = GENERATE(false, true);
  Book book = Book::ready();
  Time until = book.now + ns_per_s;
  book.give({SignalsAwaited{book.product(), until}});
  book.give({book.wish("a", "-5", "0")});
  book.wait_ms(20);
  book.give({book.wish("b", "0", "5")});
  if (!node_fails) book.give({SignalsAwaited{book.product(), until = book.now}});
  book.now = until;
  book.give({book.reached(signals_deadline(until))});
  CHECK(book.give({book.approved(1)}) == Book::Lines{"crossed BTC-USD#1 5 at 100 a=-5 b=5"});
  CHECK(book.give({book.wish("c", "0", "1")}) == Book::Lines{"formed BTC-USD#2 c#1:0/1"});
}
