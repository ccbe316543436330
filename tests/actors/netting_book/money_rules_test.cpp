// The venue's minimum notional, and the value of a fee in kind after a correction.
#include "actors/netting_book/correction.hpp"
#include "tests/support/catch.hpp"
#include "tests/actors/netting_book/book.hpp"

using namespace tally;

TEST_CASE("An order is placed only if its notional reaches the venue's minimum") {
  Book book = Book::ready();
  InstrumentReported bounds;
  bounds.product = book.product();
  bounds.notional_min = money("500");
  book.give({MarkCaptured{book.product(), price("100"), "sim", book.now, {}}, bounds});

  book.give({book.wish("a", "0", "4")});
  CHECK(book.give({book.approved(1)}) == Book::Lines{"returned BTC-USD#1 NOTIONAL_BELOW_MINIMUM a#1=4"});
  book.give({book.wish("a", "0", "5", 2)});
  CHECK(book.give({book.approved(2)}) == Book::Lines{"ordered BTC-USD#2 buy 5"});
}

TEST_CASE("A corrected price also revalues a fee in kind") {
  CorrectFill command;  // 10 were bought at 100, and the broker kept 0.1 of them
  command.fill.price = price("100");
  command.fill.quantity = qty("9.9");
  command.fill.fee = money("10");
  command.kept = qty("0.1");
  command.price = price("110");
  const FillCorrected corrected = correct_fill(command, price("100"), 1, {});
  CHECK(corrected.fee == money("1"));
  CHECK(corrected.cash == money("-100"));
}
