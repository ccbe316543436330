// How an order enters the market, what a venue takes, and what it keeps.
#include "tests/support/catch.hpp"
#include "tests/actors/netting_book/book.hpp"

using namespace tally;
using Lines = Book::Lines;

namespace {

EntryTerms limit(std::int64_t ticks, std::int64_t patience_ms = 5'000, bool gives_up = false) {
  EntryTerms entry;
  entry.type = OrderType::limit;
  entry.ticks = ticks;
  entry.patience_ms = patience_ms;
  entry.gives_up = gives_up;
  return entry;
}

struct Market : Book {
  Market() {
    define({});
    give({mid("100"), MarkCaptured{product(), price("100.004"), "sim", now, {}}});
  }

  IntentCreated patient(const char* subscription, const char* open, const EntryTerms& entry, std::uint64_t number = 1) const {
    IntentCreated created = wish(subscription, "0", open, number);
    created.entry = entry;
    return created;
  }
  // The first order of the batches that are approved now.
  NetOrderRequested ordered(std::uint64_t batch = 1) {
    for (const Event& event : step({approved(batch)}))
      if (const auto* order = std::get_if<NetOrderRequested>(&event.body)) return *order;
    FAIL("nothing was ordered");
    return {};
  }
  void bounded(const char* least_worth, const char* most, bool trades = true) {
    give({InstrumentReported{
        product(), {}, qty("1"), price("0.01"), qty("2"), qty(most), money(least_worth), trades, "BREAK", now}});
  }
};

}  // namespace

TEST_CASE("An order waits at its limit, to whole ticks in the order's favour, where all who trade by it wish so") {
  Market book;
  book.give({book.patient("a", "6", limit(2)), book.patient("b", "4", limit(2))});
  const NetOrderRequested order = book.ordered();
  CHECK(order.type == OrderType::limit);
  CHECK(order.limit == price("100.02"));
  CHECK(order.quantity == qty("10"));
}

TEST_CASE("Whoever sells waits on the other side of the mark; a stop lies beyond it, its limit farther") {
  Market book;
  EntryTerms entry = limit(2);
  entry.type = OrderType::stop_limit;
  entry.limit_ticks = 3;
  book.give({book.patient("a", "-6", entry)});
  const NetOrderRequested order = book.ordered();
  CHECK(order.stop == price("99.98"));
  CHECK(order.limit == price("99.95"));
}

TEST_CASE("An order goes to the market at once for whoever closes, wishes so, or wishes otherwise than the others") {
  Market book;
  SECTION("closes") { book.give({book.patient("a", "6", limit(2)), book.wish("b", "4", "0")}); }
  SECTION("at the market") { book.give({book.patient("a", "6", limit(2)), book.wish("b", "0", "4")}); }
  SECTION("otherwise") { book.give({book.patient("a", "6", limit(2)), book.patient("b", "4", limit(3))}); }
  CHECK(book.ordered().type == OrderType::market);
}

TEST_CASE("When its patience is over an order goes to the market, or is given up") {
  Market book;
  const bool gives_up = GENERATE(false, true);
  book.give({book.patient("a", "6", limit(2, 5'000, gives_up))});
  CHECK(book.give({book.approved(1)}) == Lines{"ordered BTC-USD#1 buy 6", "deadline patience:BTC-USD#1 in 5000"});
  book.give({book.fill(1, Side::buy, "1")});
  const std::vector<Event> ended = book.step({book.reached("patience:BTC-USD#1")});
  REQUIRE(ended.size() == 1);
  if (!gives_up) {
    CHECK(std::get<OrderChangeRequested>(ended[0].body).type == OrderType::market);
    CHECK(book.give({book.fill(1, Side::buy, "5")}) == Lines{"split BTC-USD#1 5 a=5"});
    return;
  }
  CHECK(std::holds_alternative<CancelRequested>(ended[0].body));
  CHECK(book.give({book.order_canceled(1, "5")}) == Lines{"returned BTC-USD#1 ENTRY_GIVEN_UP a#1=5"});
}

TEST_CASE("An order that the venue would not change is given up") {
  Market book;
  book.give({book.patient("a", "6", limit(2))});
  book.give({book.approved(1)});
  book.give({book.reached("patience:BTC-USD#1")});
  CHECK(book.give({OrderChanged{ClientOrderId("order"), book.batch(1), 1, false, "no"}}) == Lines{"cancel BTC-USD#1"});
}

TEST_CASE("Nobody waits for the patience of others") {
  Market book;
  const bool gives_up = GENERATE(false, true);
  book.give({book.patient("a", "6", limit(2, 60'000, gives_up))});
  book.give({book.approved(1)});
  const std::vector<Event> said = book.step({book.wish("b", "-3", "0")});
  REQUIRE(said.size() == 1);
  if (!gives_up) {
    CHECK(std::holds_alternative<OrderChangeRequested>(said[0].body));
    return;
  }
  CHECK(book.give({book.order_canceled(1, "6")}) == Lines{"returned BTC-USD#1 ASK_AGAIN a#1=6", "formed BTC-USD#2 b#1:-3/0"});
}

TEST_CASE("What the venue would refuse is given back under the rule that it breaks") {
  Market book;
  SECTION("too few") { book.bounded("0", "0"); }
  SECTION("worth too little") { book.bounded("1000", "0"); }
  SECTION("closed") { book.bounded("0", "0", false); }
  book.give({book.wish("a", "0", "1")});
  const Lines lines = book.give({book.approved(1)});
  REQUIRE(lines.size() == 1);
  const std::string rules[] = {"QUANTITY_BELOW_MINIMUM", "NOTIONAL_BELOW_MINIMUM", "NOT_TRADING"};
  CHECK(std::ranges::any_of(rules, [&](const std::string& rule) { return lines[0] == "returned BTC-USD#1 " + rule + " a#1=1"; }));
  CHECK(book.state().open.empty());
}

TEST_CASE("What is more than one order may be is asked for again") {
  Market book;
  book.bounded("0", "4");
  book.give({book.wish("a", "-10", "0")});
  CHECK(book.give({book.approved(1)}) == Lines{"ordered BTC-USD#1 sell 4"});
  CHECK(book.give({book.fill(1, Side::sell, "4")}) == Lines{"split BTC-USD#1 -4 a=-4", "returned BTC-USD#1 ASK_AGAIN a#1=-6"});
}

TEST_CASE("What the venue keeps of a fill is shared as the fill is, to the last unit") {
  Market book;
  book.give({book.wish("a", "0", "6"), book.wish("b", "0", "3")});
  book.give({book.approved(1)});
  OrderFilled fill = book.fill(1, Side::buy, "9", "100", "1");
  fill.kept = qty("0.01");
  const std::vector<Event> out = book.step({fill});
  const auto& split = std::get<FillSplit>(out.at(0).body);
  CHECK(split.quantity == qty("8.99"));
  REQUIRE(split.rows.size() == 2);
  CHECK(split.rows[0].quantity + split.rows[1].quantity == qty("8.99"));
  CHECK(abs(split.rows[0].quantity - qty("5.993333333")) <= Quantity::from_units(1));
  CHECK(split.rows[0].fee + split.rows[1].fee == money("1"));
  for (const SplitRow& row : split.rows) CHECK(row.cash + row.residual + row.fee == -notional(price("100"), row.quantity));
  const auto& back = std::get<IntentsReturned>(out.at(1).body);
  CHECK(back.rule == RuleId("KEPT_AS_FEE"));
  CHECK(back.rows[0].unfilled + back.rows[1].unfilled == qty("0.01"));
  CHECK(book.state().open.empty());
  CHECK(book.state().position == qty("8.99"));
}
