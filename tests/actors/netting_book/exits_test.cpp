// Tests of exits that the netting book holds back for an unassigned trade, sends past a stalled order, or divides into parts.
//
// In the fixture, wish() builds an intent from its exit and entry quantities, and give() submits inputs and returns the emitted
// events as text. "formed P#3 a#2:-30/0" means that batch 3 has intent 2 of subscription a, with an exit of -30 and no entry.
#include "actors/netting_book/held_exits.hpp"
#include "actors/netting_book/stop_folds.hpp"
#include "tests/support/catch.hpp"
#include "tests/actors/netting_book/book.hpp"

using namespace tally;

namespace {

using Lines = Book::Lines;

const std::string lapse = "deadline hold in 180000";

// Subscriptions a and b hold 40 each. The next batch has the number 2.
struct TwoHolders : Book {
  TwoHolders() : Book("P") {
    define({});
    give({mid("100"), MarkCaptured{product(), price("100"), "test", now, {}}});
    give({wish("a", "0", "40"), wish("b", "0", "40")});
    approve(1);
    give({fill(1, Side::buy, "80")});
  }
  Lines approve(std::uint64_t number, BatchKind kind = BatchKind::shared) { return give({approved(batch(number, kind))}); }
  Lines exit(const char* name, std::uint64_t number = 2) { return give({wish(name, "-40", "0", number)}); }
  Lines trade_by_hand(const char* quantity) {
    DriftDetected drift{7, DriftKind::position, product(), {}, {}, qty(quantity), "", now};
    drift.origin.emplace().cash = -notional(price("97"), qty(quantity));
    return give({drift});
  }
  Lines reject(std::uint64_t number, OrderCause cause = OrderCause::other) {
    return give({OrderRejected{ClientOrderId("order"), batch(number), qty("1"), RuleId("VENUE_REJECTED"), "no", cause}});
  }
  Lines stall(bool in_doubt = true) { return give({OrderStalled{ClientOrderId("order"), batch(2), in_doubt}}); }
  void limit_value(const char* min_notional, const char* max_notional) {
    give({InstrumentReported{product(), {}, {}, {}, {}, {}, money(min_notional), true, "", now, money(max_notional)}});
  }
};

}  // namespace

TEST_CASE("An unassigned trade reduces the exits by its quantity only once, oldest exit first") {
  TwoHolders book;
  book.exit("b");
  book.approve(2);
  book.reject(2);
  SECTION("the oldest exit counts between its attempts") {
    CHECK(book.trade_by_hand("-50") == Lines{"alert EXIT_HELD P"});
    CHECK(book.exit("a") == Lines{"returned P#0 DRIFT_OPEN a#2=-10", lapse, "formed P#3 a#2:-30/0"});
    CHECK(book.approve(3) == Lines{"ordered P#3 sell 30"});
    CHECK(book.exit("b", 3) == Lines{"returned P#0 DRIFT_OPEN b#3=-40", lapse});
    CHECK(book.give({book.fill(3, Side::sell, "30")}).back() == "returned P#3 FILLED a#2=0");
    CHECK(netting::assignment_command(book.state(), book.now) ==
          "tally drift resolve 7 --share b=-40 --share a=-10 --price 97 --reason 'exit made at the broker'");
  }
  SECTION("an exit that is no longer retried does not count") {
    book.wait_ms(600'000);
    CHECK(book.trade_by_hand("-40").empty());
    CHECK(book.exit("a") == Lines{"alert EXIT_HELD P", "returned P#0 DRIFT_OPEN a#2=-40", lapse});
  }
  SECTION("a held exit that is no longer retried does not count") {
    book.trade_by_hand("-40");
    book.exit("b", 3);
    book.wait_ms(600'000);
    CHECK(book.exit("a") == Lines{"returned P#0 DRIFT_OPEN a#2=-40", lapse});
  }
  SECTION("an assignment to somebody else releases it") {
    book.trade_by_hand("-40");
    book.exit("b", 3);
    book.give({DriftResolved{7, DriftKind::position, DriftResolution::assigned, book.product(), qty("-40"), price("97"),
                             SubscriptionId("a"), ""}});
    CHECK(book.exit("b", 4) == Lines{"formed P#3 b#4:-40/0"});
  }
  SECTION("another investor's short does not hold it back twice") {
    book.give({book.wish("c", "0", "-60")});
    book.approve(3);
    book.give({book.fill(3, Side::sell, "60")});
    book.trade_by_hand("-40");
    book.exit("a");
    CHECK(book.approve(4) == Lines{"ordered P#4 sell 40"});
  }
}

TEST_CASE("No sale is held back for a purchase or for less than a lot") {
  for (const char* quantity : {"40", "-0.5"}) {
    TwoHolders book;
    book.trade_by_hand(quantity);
    book.exit("a");
    CHECK(book.approve(2) == Lines{"ordered P#2 sell 40"});
  }
}

TEST_CASE("A held quantity is neither crossed nor left in an open order") {
  TwoHolders book;
  SECTION("waiting") {
    book.trade_by_hand("-40");
    CHECK(book.give({book.wish("a", "-40", "-40", 2), book.wish("c", "10", "0")}) ==
          Lines{"alert EXIT_HELD P", "returned P#0 DRIFT_OPEN a#2=-80", lapse, "formed P#2 c#1:10/0"});
  }
  SECTION("for a withdrawal") {
    book.trade_by_hand("-40");
    CHECK(book.give({book.withdrawal("a", "-40", 2)}).at(1) == "returned P#w0 ORDER_UNFILLED a#2=-40");
  }
  SECTION("in a batch") {
    book.give({book.wish("a", "-40", "0", 2), book.wish("c", "10", "0")});
    book.trade_by_hand("-40");
    CHECK(book.approve(2) == Lines{"returned P#2 DRIFT_OPEN a#2=-40 c#1=10"});
  }
  SECTION("ordered") {
    book.exit("a");
    book.approve(2);
    CHECK(book.trade_by_hand("-40") == Lines{"alert EXIT_HELD P", "cancel P#2"});
  }
  SECTION("with a remainder below the minimum, which does not count as dust") {
    book.limit_value("150", "0");
    book.trade_by_hand("-39");
    book.exit("a");
    CHECK(book.approve(2) == Lines{"returned P#2 DRIFT_OPEN a#2=-1"});
  }
}

TEST_CASE("Exits bypass a stalled order one side at a time, and entries wait") {
  TwoHolders book;
  book.exit("a");
  book.approve(2);
  CHECK(book.give({book.wish("b", "-40", "0", 2), book.wish("c", "10", "0"), book.wish("d", "0", "5")}).empty());
  SECTION("in doubt") { CHECK(book.stall() == Lines{"formed P#w1 b#2:-40/0"}); }
  SECTION("acknowledged in a closed market") {
    MarketHoursReported hours;
    hours.closure = {book.now, book.now + 100 * ns_per_s};
    book.give({hours});
    CHECK(book.stall(false) == Lines{"deadline stall in 115000"});
    book.wait_ms(115'000);
    CHECK(book.give({book.reached("stall")}) == Lines{"formed P#w1 b#2:-40/0"});
  }
  CHECK(book.approve(1, BatchKind::withdrawal) == Lines{"ordered P#w1 sell 40"});
  CHECK(book.give({book.fill(book.batch(1, BatchKind::withdrawal), Side::sell, "40")}) ==
        Lines{"split P#w1 -40 b=-40", "formed P#w2 c#1:10/0"});
  CHECK(book.give({book.fill(2, Side::sell, "40")}) == Lines{"split P#2 -40 a=-40", "returned P#0 QUOTE_MISSING d#1=5"});
}

TEST_CASE("Exits bypass a stalled order from before the clock was set back") {
  for (const bool in_doubt : {false, true}) {
    TwoHolders book;
    book.exit("a");
    book.approve(2);
    book.exit("b");
    book.wait_ms(-600'000);
    CHECK(book.stall(in_doubt) == Lines{"formed P#w1 b#2:-40/0"});
  }
}

TEST_CASE("An expiry's deadline is set again if it came early because the clock was set back") {
  TwoHolders book;
  for (const char* name : {"c", "d"}) {
    IntentCreated entry = book.wish(name, "0", "5");
    entry.expires_at = book.now + 60 * ns_per_s;
    book.give({entry});
  }
  book.approve(2);
  book.stall();
  for (const std::string& name : Lines{"stall", entry_expiry_deadline})
    CHECK(book.give({book.reached(name)}) == Lines{"deadline " + name + " in 65000"});
}

TEST_CASE("A protective stop does not wait for an order from before the clock was set back") {
  TwoHolders book;
  const IntentCreated owner = book.wish("a", "0", "40");
  const StopTerms terms{.direction = {1}, .level = price("90")};
  const PositionProtected held{
      owner.intent.subscription, 1, owner.investor, owner.source, book.product(), qty("40"), false, terms};
  const auto check_stops = [&] { return book.step({book.reached(std::string(netting::stop_deadline))}); };
  SECTION("to be placed") {
    book.exit("b");
    book.approve(2);
    book.step({held});
    check_stops();
    REQUIRE(book.state().protection->orders.empty());
    book.wait_ms(-600'000);
    check_stops();
    CHECK(book.state().protection->orders.size() == 1);
  }
  SECTION("to be triggered by the node") {
    book.step({held});
    check_stops();
    REQUIRE(book.state().protection->orders.size() == 1);
    book.wait_ms(-600'000);
    book.step({MarkCaptured{book.product(), price("89"), "test", book.now, {}}});
    CHECK(book.state().protection->asks == 0);
    book.wait_ms(15'000);
    check_stops();
    CHECK(book.state().protection->asks == 1);
  }
}

TEST_CASE("The book's timers keep their remaining time if the clock is set back") {
  TwoHolders book;
  const auto set_back = [&] {
    book.wait_ms(-3'600'000);
    return book.give({ClockSetBack{book.now, 3'600 * ns_per_s, {book.product()}}});
  };
  SECTION("an entry's expiry") {
    book.exit("a");
    book.approve(2);
    IntentCreated entry = book.wish("c", "0", "5");
    entry.expires_at = book.now + 60 * ns_per_s;
    book.give({entry});
    CHECK(set_back().empty());
    book.wait_ms(65'000);
    CHECK(book.give({book.reached(entry_expiry_deadline)}) == Lines{"returned P#0 ENTRY_EXPIRED c#1=5"});
  }
  SECTION("the wait for a risk check") {
    book.exit("a");
    set_back();
    book.wait_ms(10'001);
    CHECK(book.give({book.mid("100")}) == Lines{"returned P#2 NOT_JUDGED a#2=-40"});
  }
  SECTION("the time for which a returned exit counts as retried") {
    book.trade_by_hand("-40");
    book.exit("a");
    set_back();
    CHECK(netting::held_exits(book.state(), book.now + 180 * ns_per_s).size() == 1);
    CHECK(netting::held_exits(book.state(), book.now + 181 * ns_per_s).empty());
  }
  SECTION("the age of the mid price") {
    set_back();
    book.wait_ms(5'001);
    CHECK(book.give({book.wish("a", "-40", "0", 2), book.wish("c", "0", "5")}) == Lines{"deadline mid:2 in 0"});
  }
  SECTION("a stop that does not rest, and whose level is crossed") {
    const IntentCreated owner = book.wish("a", "0", "40");
    const StopTerms terms{.direction = {1}, .level = price("90")};
    const auto check_stops = [&] { return book.step({book.reached(std::string(netting::stop_deadline))}); };
    book.step(
        {PositionProtected{owner.intent.subscription, 1, owner.investor, owner.source, book.product(), qty("40"), false, terms}});
    check_stops();
    book.step({MarkCaptured{book.product(), price("89"), "test", book.now, {}}});
    set_back();
    CHECK(book.state().protection->stops.at(0).unrested_since == book.now);
    book.wait_ms(15'000);
    check_stops();
    CHECK(book.state().protection->asks == 1);
  }
}

TEST_CASE("A stalled entry gives way to an opposite exit, and is sent again after it") {
  TwoHolders book;
  book.give({book.wish("c", "0", "5")});
  book.approve(2);
  book.exit("a");
  book.wait_ms(15'000);
  const BatchId bypass = book.batch(1, BatchKind::withdrawal);
  SECTION("at once if the broker has acknowledged it") {
    CHECK(book.stall(false) == Lines{"cancel P#2", "formed P#w1 a#2:-40/0"});
    book.approve(1, BatchKind::withdrawal);
    CHECK(book.give({book.order_canceled(2, "5")}) == Lines{"returned P#2 ASK_AGAIN c#1=5"});
    CHECK(book.give({book.wish("c", "0", "5", 2)}).empty());
    CHECK(book.give({book.fill(bypass, Side::sell, "40")}).back() == "returned P#0 QUOTE_MISSING c#2=5");
  }
  SECTION("in doubt, once the broker has rejected the exit") {
    CHECK(book.stall() == Lines{"formed P#w1 a#2:-40/0"});
    book.approve(1, BatchKind::withdrawal);
    const OrderRejected wash{ClientOrderId("exit"), bypass, qty("40"), RuleId("VENUE_REJECTED"), "wash trade", OrderCause::other};
    CHECK(book.give({wash}).back() == "cancel P#2");
  }
}

TEST_CASE("The excess of a trade goes to the held exit, and a drift without a trade has no price") {
  TwoHolders book;
  book.trade_by_hand("-50");
  book.exit("a");
  CHECK(netting::assignment_command(book.state(), book.now).starts_with("tally drift resolve 7 --assign a --price 97 "));
  const auto events = book.step({DriftDetected{8, DriftKind::position, book.product(), {}, {}, qty("-40"), "", book.now}});
  CHECK(std::get<AlertTriggered>(events.at(0).body).text.find("drift resolve") == std::string::npos);
  CHECK(netting::assignment_command(book.state(), book.now).starts_with("tally drift resolve 8 --assign a --price PRICE "));
}

TEST_CASE("Only the exit of a reversal bypasses a stalled order") {
  TwoHolders book;
  book.exit("a");
  book.approve(2);
  book.stall();
  CHECK(book.give({book.wish("b", "-40", "-30", 2)}) == Lines{"returned P#0 QUOTE_MISSING b#2=-30", "formed P#w1 b#2:-40/0"});
  CHECK(book.approve(1, BatchKind::withdrawal) == Lines{"ordered P#w1 sell 40"});
}

TEST_CASE("An entry that expires in doubt is cancelled, and a later fill still goes to its owner") {
  TwoHolders book;
  IntentCreated entry = book.wish("c", "0", "5");
  entry.expires_at = book.now + 60 * ns_per_s;
  book.give({entry});
  book.approve(2);
  CHECK(book.stall() == Lines{"deadline stall in 65000"});
  book.wait_ms(65'000);
  CHECK(book.give({book.reached("stall")}) == Lines{"cancel P#2"});
  CHECK(book.give({book.order_canceled(2, "5")}) == Lines{"returned P#2 ENTRY_EXPIRED c#1=5"});
  CHECK(book.give({book.fill(2, Side::buy, "5")}).front() == "split P#2 5 c=5");
}

TEST_CASE("An order near the venue's maximum value is sent in equal parts") {
  for (const auto& [max_notional, sold] : {std::pair{"4500", "40"}, {"4000", "20"}, {"2000", "14"}, {"50", "1"}}) {
    TwoHolders book;
    book.limit_value("0", max_notional);
    book.exit("a");
    CHECK(book.approve(2) == Lines{std::string("ordered P#2 sell ") + sold});
  }
}

TEST_CASE("An entry that is rejected as too large is halved four times, and an exit down to one lot") {
  for (const bool exits : {false, true}) {
    TwoHolders book;
    std::uint64_t number = 2;
    for (int sold = 32, smallest_order = exits ? 1 : 2; sold >= smallest_order; sold /= 2) {
      book.give({book.wish("a", exits ? "-32" : "0", exits ? "0" : "-32", number)});
      CHECK(book.approve(number).at(0).ends_with("sell " + std::to_string(sold)));
      CHECK((book.reject(number++, OrderCause::order_too_large).at(0).find("ASK_AGAIN") == std::string::npos) ==
            (sold == smallest_order));
    }
    CHECK(book.state().order_cap == Quantity{});
  }
}

TEST_CASE("An order size cap learned from rejections applies for an hour, but not to a much larger order") {
  const auto [wait_ms, wanted, sold] = GENERATE(table<int, const char*, std::string>(
      {{1, "-16", "1"}, {1, "-17", "17"}, {3'600'000, "-16", "16"}, {-600'000, "-16", "16"}}));
  TwoHolders book;
  book.give({book.wish("a", "-2", "0", 2)});
  book.approve(2);
  book.reject(2, OrderCause::order_too_large);
  book.wait_ms(wait_ms);
  book.give({book.wish("b", wanted, "0", 2)});
  CHECK(book.approve(3) == Lines{"ordered P#3 sell " + sold});
}

TEST_CASE("An exit of many parts is not rejected again once it has found the broker's maximum") {
  TwoHolders book;
  int rejections = 0;
  for (std::uint64_t number = 2, remaining_lots = 40; remaining_lots > 0 && number < 100; ++number) {
    book.wait_ms(10);
    book.give({book.wish("a", ("-" + std::to_string(remaining_lots)).c_str(), "0", number)});
    if (book.approve(number).at(0).ends_with("sell 1")) {
      book.give({book.fill(number, Side::sell, "1")});
      --remaining_lots;
    } else {
      book.reject(number, OrderCause::order_too_large);
      ++rejections;
    }
  }
  CHECK(rejections == 6);  // the orders for 40, 20, 10, 5, 3 and 2
}

TEST_CASE("A withdrawal's sale in a closed market is returned with that cause") {
  TwoHolders book;
  InstrumentReported closed;
  closed.trades = false;
  book.give({closed, book.withdrawal("a", "-40", 2)});
  const auto events = book.step({book.approved(book.batch(1, BatchKind::withdrawal))});
  CHECK(std::get<IntentsReturned>(events.at(0).body).cause == OrderCause::market_closed);
}
