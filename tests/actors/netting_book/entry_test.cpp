// Tests of entry order types, the venue's order size limits, and fees in kind in the netting book. In the fixture, wish() builds
// an intent from its exit and entry quantities, and give() submits inputs and returns the emitted events as text.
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

  IntentCreated intent_with_terms(const char* subscription, const char* open, const EntryTerms& entry,
                                  std::uint64_t number = 1) const {
    IntentCreated created = wish(subscription, "0", open, number);
    created.entry = entry;
    return created;
  }
  // Approves the batch and returns the first order that results.
  NetOrderRequested ordered(std::uint64_t batch = 1) {
    for (const Event& event : step({approved(batch)}))
      if (const auto* order = get_if<NetOrderRequested>(&event.body)) return *order;
    FAIL("nothing was ordered");
    return {};
  }
  void report_order_limits(const char* min_notional, const char* max_quantity, bool trades = true) {
    give({InstrumentReported{
        product(), {}, qty("1"), price("0.01"), qty("2"), qty(max_quantity), money(min_notional), trades, "BREAK", now}});
  }
};

}  // namespace

TEST_CASE("If all intents have the same limit terms, the order is a limit order, rounded to ticks in its favour") {
  Market book;
  book.give({book.intent_with_terms("a", "6", limit(2)), book.intent_with_terms("b", "4", limit(2))});
  const NetOrderRequested order = book.ordered();
  CHECK(order.type == OrderType::limit);
  CHECK(order.limit == price("100.02"));
  CHECK(order.quantity == qty("10"));
}

TEST_CASE("A sell order's offsets are mirrored, and a stop-limit's limit is further from the mark than its stop") {
  Market book;
  EntryTerms entry = limit(2);
  entry.type = OrderType::stop_limit;
  entry.limit_ticks = 3;
  book.give({book.intent_with_terms("a", "-6", entry)});
  const NetOrderRequested order = book.ordered();
  CHECK(order.stop == price("99.98"));
  CHECK(order.limit == price("99.95"));
}

TEST_CASE("A batch uses a market order if it has an exit, a market entry or differing entry terms") {
  Market book;
  SECTION("an exit") { book.give({book.intent_with_terms("a", "6", limit(2)), book.wish("b", "4", "0")}); }
  SECTION("a market entry") { book.give({book.intent_with_terms("a", "6", limit(2)), book.wish("b", "0", "4")}); }
  SECTION("differing terms") {
    book.give({book.intent_with_terms("a", "6", limit(2)), book.intent_with_terms("b", "4", limit(3))});
  }
  CHECK(book.ordered().type == OrderType::market);
}

TEST_CASE("After its timeout, a limit order becomes a market order or is cancelled") {
  Market book;
  const bool gives_up = GENERATE(false, true);
  book.give({book.intent_with_terms("a", "6", limit(2, 5'000, gives_up))});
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

TEST_CASE("An order is cancelled if the venue rejects its amendment") {
  Market book;
  book.give({book.intent_with_terms("a", "6", limit(2))});
  book.give({book.approved(1)});
  book.give({book.reached("patience:BTC-USD#1")});
  CHECK(book.give({OrderChanged{ClientOrderId("order"), book.batch(1), 1, false, "no"}}) == Lines{"cancel BTC-USD#1"});
}

TEST_CASE("A new intent does not wait for the timeout of another subscription's limit order") {
  Market book;
  const bool gives_up = GENERATE(false, true);
  book.give({book.intent_with_terms("a", "6", limit(2, 60'000, gives_up))});
  book.give({book.approved(1)});
  const std::vector<Event> emitted = book.step({book.wish("b", "-3", "0")});
  REQUIRE(emitted.size() == 1);
  if (!gives_up) {
    CHECK(std::holds_alternative<OrderChangeRequested>(emitted[0].body));
    return;
  }
  CHECK(book.give({book.order_canceled(1, "6")}) == Lines{"returned BTC-USD#1 ASK_AGAIN a#1=6", "formed BTC-USD#2 b#1:-3/0"});
}

TEST_CASE("An intent that the venue would reject is returned with the rule that it violates") {
  Market book;
  SECTION("below the minimum quantity") { book.report_order_limits("0", "0"); }
  SECTION("below the minimum notional") { book.report_order_limits("1000", "0"); }
  SECTION("market closed") { book.report_order_limits("0", "0", false); }
  book.give({book.wish("a", "0", "1")});
  const Lines lines = book.give({book.approved(1)});
  REQUIRE(lines.size() == 1);
  const std::string rules[] = {"QUANTITY_BELOW_MINIMUM", "NOTIONAL_BELOW_MINIMUM", "NOT_TRADING"};
  CHECK(std::ranges::any_of(rules, [&](const std::string& rule) { return lines[0] == "returned BTC-USD#1 " + rule + " a#1=1"; }));
  CHECK(book.state().open.empty());
}

TEST_CASE("The quantity above the maximum order size is returned for a retry") {
  Market book;
  book.report_order_limits("0", "4");
  book.give({book.wish("a", "-10", "0")});
  CHECK(book.give({book.approved(1)}) == Lines{"ordered BTC-USD#1 sell 4"});
  CHECK(book.give({book.fill(1, Side::sell, "4")}) == Lines{"split BTC-USD#1 -4 a=-4", "returned BTC-USD#1 ASK_AGAIN a#1=-6"});
}

TEST_CASE("A fee in kind is allocated exactly, in proportion to the fill") {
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
  const auto& returned_intents = std::get<IntentsReturned>(out.at(1).body);
  CHECK(returned_intents.rule == RuleId("KEPT_AS_FEE"));
  CHECK(returned_intents.rows[0].unfilled + returned_intents.rows[1].unfilled == qty("0.01"));
  CHECK(book.state().open.empty());
  CHECK(book.state().position == qty("8.99"));
}
