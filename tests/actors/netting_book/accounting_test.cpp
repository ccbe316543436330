// Tests of minimum commissions, fractional multipliers, splits and settlements in the netting book. In the fixture, wish() builds
// an intent from its exit and entry quantities, and give() submits inputs and returns the emitted events as text.
#include <map>

#include "tests/support/catch.hpp"
#include "tests/actors/netting_book/book.hpp"

using namespace tally;

namespace {

using Lines = Book::Lines;

// Ann buys `ann` and Bob buys `bob`, in one order.
Book book_with_order(const char* ann, const char* bob) {
  Book book = Book::ready();
  book.give({book.wish("ann", "0", ann), book.wish("bob", "0", bob)});
  book.give({book.approved(1)});
  return book;
}

FillSplit allocate(Book& book, const char* quantity, const char* at, const char* fee) {
  return std::get<FillSplit>(book.step({book.fill(1, Side::buy, quantity, at, fee)}).front().body);
}

PositionsConverted seven_for_one(const Book& book) {
  PositionsConverted split;
  split.product = book.product();
  split.new_shares = 7;
  split.effective_at = book.now;
  return split;
}

}  // namespace

TEST_CASE("A minimum commission is shared by the whole order, not by its first fill (example C1)") {
  Book book = book_with_order("200", "100");
  const struct {
    const char *quantity, *ann, *bob;
  } fills[] = {{"1", "0.5", "0"}, {"89", "0.666666666666666666", "0.333333333333333334"}, {"210", "1", "0.5"}};
  std::map<std::string_view, Money> paid;
  for (const auto& fill : fills) {
    for (const SplitRow& row : allocate(book, fill.quantity, "50", "0.5").rows) paid[row.intent.subscription.text()] += row.fee;
    CHECK(paid["ann"] == money(fill.ann));
    CHECK(paid["bob"] == money(fill.bob));
  }
}

TEST_CASE("A subscription with no part in a fill gets its share of the minimum commission back") {
  Book book = book_with_order("1", "1");
  const SplitRow first = allocate(book, "1", "50", "1").rows.at(0);
  const FillSplit second = allocate(book, "1", "50", "0");
  REQUIRE(second.rows.size() == 2);
  for (const SplitRow& row : second.rows) {
    const bool paid_first = row.intent == first.intent;
    CHECK(row.quantity == qty(paid_first ? "0" : "1"));
    CHECK(row.fee == money(paid_first ? "-0.5" : "0.5"));
    CHECK(row.cash == money(paid_first ? "0.5" : "-50.5"));
  }
}

TEST_CASE("A fee that is a rate of the notional stays with the rows of its own fill") {
  Book book = book_with_order("1", "1");
  allocate(book, "1", "30", "0.01");
  CHECK(allocate(book, "1", "70", "0.023333333333333333").rows.size() == 1);
}

TEST_CASE("A fill in a foreign product with a fractional multiplier carries both, and so does its correction") {
  Book book;
  ProductDefined product{book.product(), qty("1"), price("0.01"), 1, one_cent};
  product.contract_size = Ratio::parse("0.01");
  product.currency = "EUR";
  book.give({product, book.wish("ann", "0", "3")});
  book.give({book.approved(1)});
  const FillSplit split = allocate(book, "3", "2000", "0");
  CHECK(split.rows.at(0).cash == money("-60"));
  CHECK(split.currency == "EUR");

  const CorrectFill command{IdempotencyKey("k"), OperatorId("ada"), "notice", split.order, split.execution, price("1900"), split};
  const auto corrected = std::get<FillCorrected>(book.step({command}).at(0).body);
  CHECK(corrected.cash == money("3"));
  CHECK(corrected.currency == "EUR");
}

TEST_CASE("A split cancels the open order and returns every intent, and it orders nothing") {
  Book book = book_with_order("10", "10");
  book.give({MarkCaptured{book.product(), price("700"), "test", book.now, {}}, book.wish("cy", "0", "5")});
  CHECK(book.give({seven_for_one(book)}) == Lines{"returned BTC-USD#0 ASK_AGAIN cy#1=5", "cancel BTC-USD#1"});
  CHECK(book.state().mark == price("100"));

  SECTION("the rest comes back when the broker has cancelled it") {
    CHECK(book.give({book.order_canceled(1, "20")}) == Lines{"returned BTC-USD#1 ASK_AGAIN ann#1=10 bob#1=10"});
  }
  SECTION("a fill from before the split is in old shares, and becomes a drift") {
    OrderFilled late = book.fill(1, Side::buy, "20", "700");
    late.at = book.now + -1;
    CHECK(book.give({late}) == Lines{"nobody's 20", "returned BTC-USD#1 PRODUCT_CONVERTED ann#1=10 bob#1=10"});
  }
  SECTION("a fill after it is in new shares") {
    CHECK(book.give({book.fill(1, Side::buy, "20")}) == Lines{"split BTC-USD#1 20 ann=10 bob=10"});
  }
}

TEST_CASE("A fill from before a split cannot be busted") {
  Book book = book_with_order("10", "10");
  const FillSplit split = allocate(book, "20", "700", "0");
  book.wait_ms(1);
  book.give({seven_for_one(book)});
  const CorrectFill bust{IdempotencyKey("k"), OperatorId("ada"), "notice", split.order, split.execution, {}, split};
  CHECK(std::get<CommandDenied>(book.step({bust}).at(0).body).rule == RuleId("PRODUCT_CONVERTED"));
}

TEST_CASE("Nothing is opened in a settled product") {
  Book book = Book::ready();
  PositionsSettled settled;
  settled.product = book.product();
  book.give({settled});
  book.give({book.wish("ann", "0", "1")});
  CHECK(book.give({book.approved(1)}) == Lines{"returned BTC-USD#1 PRODUCT_ENDED ann#1=1"});
}

TEST_CASE("The rounding of a fill stays with its owners, while a minimum commission is shared") {
  const bool has_commission = GENERATE(false, true);
  Book book = Book::ready();
  book.give({BrokerTermsReported{.cash_rounding = one_cent}, book.wish("ann", "0", "1"), book.wish("bob", "0", "1")});
  book.give({book.approved(1)});
  const SplitRow first = allocate(book, "1", "30.004", has_commission ? "0.996" : "-0.004").rows.at(0);
  Money first_paid = first.fee, second_paid;
  for (const SplitRow& row : allocate(book, "1", "120.016", "0.004").rows)
    (row.intent == first.intent ? first_paid : second_paid) += row.fee;
  CHECK(first_paid == money(has_commission ? "0.196" : "-0.004"));
  CHECK(second_paid == money(has_commission ? "0.804" : "0.004"));
}
