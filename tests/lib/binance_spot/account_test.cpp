// Tests of the Binance spot adapter, with one case for each known behaviour of the venue. Each runs in virtual time without a
// socket, and over TLS on loopback. The books must then match the venue's exactly, and no order may be duplicated or lost.
#include "tests/lib/binance_spot/rig.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using test::Rig;
using test::VenueFaults;

namespace {

void on_both_rigs(const std::function<void(Rig&)>& tried, const BinanceSettings& settings = test::quick_settings()) {
  for (const bool with_sockets : {false, true}) {
    CAPTURE(with_sockets);
    const auto rig = with_sockets ? test::loopback_rig(settings) : test::virtual_rig(settings);
    REQUIRE(rig->run_until([&] { return rig->desk().is_connected(); }));
    tried(*rig);
    rig->check_books_match();
  }
}

std::string text_of(const ClientOrderId& id) { return std::string(id.text()); }

}  // namespace

TEST_CASE("Orders fill, and the fee in kind is deducted from the position") {
  on_both_rigs([](Rig& rig) {
    rig.venue.inject_faults([](VenueFaults& bad) { bad.fills_per_market_order = 3; });
    const auto bought = rig.buy("0.01");
    rig.ends_with_status(bought, "filled");
    rig.ends_with_status(rig.sell("0.005"), "filled");
    CHECK(rig.desk().bought() == Quantity::parse("0.00499"));  // 0.01 - 0.00001 - 0.005
    const auto resting = rig.buy("0.02", "49000");
    CHECK(rig.run_until([&] { return rig.desk().accepted(resting); }));
  });
}

TEST_CASE("A fill that arrives before the order's response is booked once") {
  on_both_rigs([](Rig& rig) {
    rig.venue.inject_faults([](VenueFaults& bad) {
      bad.events_first = true;
      bad.events_twice = true;
      bad.fills_per_market_order = 2;
    });
    rig.ends_with_status(rig.buy("0.01"), "filled");
  });
}

TEST_CASE("A fill whose event is lost is recovered") {
  on_both_rigs([](Rig& rig) {
    rig.venue.inject_faults([](VenueFaults& bad) {
      bad.lose_events = 3;
      bad.fills_per_market_order = 4;
    });
    rig.ends_with_status(rig.buy("0.01"), "filled");
    const auto resting = rig.buy("0.01", "49000");
    REQUIRE(rig.run_until([&] { return rig.desk().accepted(resting); }));
    rig.advance_ms(100);
    rig.venue.inject_faults([](VenueFaults& bad) { bad.lose_events = 1; });
    rig.venue.fill(text_of(resting), "0.01");
    rig.ends_with_status(resting, "filled");
  });
}

TEST_CASE("An order that was placed despite a status 500 is queried, and never resent") {
  on_both_rigs([](Rig& rig) {
    rig.venue.inject_faults([](VenueFaults& bad) {
      bad.fail_but_place = 1;
      bad.lose_events = 2;
    });
    const auto order = rig.buy("0.01");
    rig.ends_with_status(order, "filled");
    CHECK(rig.venue.placed(text_of(order)) == 1);
  });
}

TEST_CASE("An order whose response is lost or truncated is queried, and never resent") {
  on_both_rigs([](Rig& rig) {
    rig.venue.inject_faults([](VenueFaults& bad) { bad.lose_responses = 1; });
    const auto lost = rig.buy("0.01", "49000");
    REQUIRE(rig.run_until([&] { return rig.desk().accepted(lost); }));
    rig.venue.inject_faults([](VenueFaults& bad) {
      bad.truncate_responses = 1;
      bad.lose_events = 2;
    });
    const auto cut = rig.buy("0.02");
    rig.ends_with_status(cut, "filled");
    CHECK(rig.venue.connections() >= 2);
    CHECK(rig.venue.placed(text_of(lost)) + rig.venue.placed(text_of(cut)) == 2);
    REQUIRE(rig.run_until([&] { return rig.desk().is_connected(); }));
  });
}

TEST_CASE("An order that the venue does not know stays open while it may still arrive") {
  BinanceSettings settings = test::quick_settings();
  settings.rules.answer_within_ms = 150;
  const auto arrive_late = [](Rig& rig) {
    rig.venue.inject_faults([](VenueFaults& bad) { bad.late_orders = 1; });
    const auto late = rig.buy("0.01");
    rig.ends_with_status(late, "filled");
    CHECK(rig.venue.request_count("an order that is not there") >= 1);
    CHECK(rig.venue.placed(text_of(late)) == 1);
  };
  on_both_rigs(arrive_late, settings);
}

TEST_CASE("An order that never arrived ends after its receive window, and is not resent") {
  on_both_rigs([](Rig& rig) {
    rig.venue.inject_faults([](VenueFaults& bad) { bad.lose_orders = 1; });
    const Time sent = rig.desk().now();
    const auto lost = rig.buy("0.01");
    rig.ends_with_status(lost, "rejected");
    CHECK(rig.desk().now() - sent >= 900 * ns_per_ms);
    CHECK(rig.venue.orders() == 0);
  });
}

TEST_CASE("An order that the venue does not list ends only after the grace period, and only if the balance shows no fill") {
  BinanceSettings settings = test::quick_settings();
  settings.rules.believe_after_ms = BinanceRules{}.believe_after_ms;
  const auto rig = test::virtual_rig(settings);
  REQUIRE(rig->run_until([&] { return rig->desk().is_connected(); }));
  for (const bool cancelled : {false, true}) {
    rig->venue.inject_faults([](VenueFaults& bad) { bad.lose_orders = 1; });
    const auto lost = rig->sell("0.01");
    rig->advance_ms(59'000);
    CHECK(rig->desk().final_status_of(lost).empty());
    if (cancelled) rig->cancel(lost);
    rig->ends_with_status(lost, cancelled ? "canceled" : "rejected");
  }
  CHECK(rig->desk().alert_count("ORDER_UNANSWERED") == 0);

  rig->venue.inject_faults([](VenueFaults& bad) {
    bad.lose_responses = 1;
    bad.lose_events = 2;
    bad.lists_lag = true;
  });
  const auto hidden = rig->sell("0.01");
  rig->advance_ms(20'000);
  CHECK(rig->query_state().positions.at(0).quantity == Quantity::whole(2));  // the order in doubt explains the difference
  rig->advance_ms(110'000);
  CHECK(rig->desk().final_status_of(hidden).empty());
  CHECK(rig->desk().alert_count("ORDER_UNANSWERED") == 1);
  rig->venue.inject_faults([](VenueFaults& bad) { bad.lists_lag = false; });
  rig->check_books_match();
  rig->ends_with_status(hidden, "filled");
}

TEST_CASE("A balance that cannot be read makes the account's state incomplete, and is never zero") {
  const auto rig = test::virtual_rig();
  rig->venue.inject_faults([](VenueFaults& bad) { bad.garbles_balances = true; });
  CHECK_FALSE(rig->query_state().complete);
  CHECK(rig->desk().alert_count("VENUE_UNREADABLE") == 1);
}

TEST_CASE("After a gap in the events, an exit waits until the account knows the trades, but not for ever") {
  const auto rig = test::virtual_rig();
  rig->desk().preassigns_placements = true;
  const auto exit = [&](const char* id, Time decided_at) {
    OrderCommanded order = test::order_of(id, Side::sell, "0.01");
    order.commanded_at = decided_at;
    return rig->place(order);
  };
  rig->check_books_match();
  rig->venue.inject_faults([](VenueFaults& bad) { bad.refuse_streams = true; });
  rig->venue.end_connections(false);
  REQUIRE(rig->run_until([&] { return !rig->desk().is_connected(); }));
  rig->venue.place_manual_order(Side::sell, "0.01");
  rig->venue.inject_faults([](VenueFaults& bad) { bad.refuse_streams = false; });
  REQUIRE(rig->run_until([&] { return rig->desk().is_connected(); }));
  const Time reconnected = rig->desk().now();
  CHECK(rig->desk().final_message_of(exit("TEARLY", reconnected)).starts_with("BROKER_UNAVAILABLE"));
  const bool reconciles = GENERATE(true, false);
  if (reconciles) rig->check_books_match();
  rig->ends_with_status(exit("TOUTDATED", reconnected), "rejected");
  rig->advance_ms(reconciles ? 1'000 : 30'000);
  rig->ends_with_status(exit("TLATE", rig->desk().now()), "filled");
  CHECK(rig->desk().alert_count("EXIT_UNCHECKED") == (reconciles ? 0 : 1));
}

TEST_CASE("An inexact reading of the venue's clock does not extend an order's deadline") {
  const auto rig = test::virtual_rig();
  const std::int64_t late_by_ms = GENERATE(-50, 50);
  rig->venue.inject_faults([&](VenueFaults& bad) {
    bad.time_request_ms = 200;  // so the clock seems to be 100 ms ahead
    bad.late_orders = 1;
    bad.late_by_ms = late_by_ms;
    bad.checks_late_orders = true;
  });
  rig->restart();
  REQUIRE(rig->run_until([&] { return rig->desk().is_connected(); }));
  rig->ends_with_status(rig->sell("0.01"), late_by_ms < 0 ? "filled" : "rejected");
}

TEST_CASE("A maximum notional is reported only if it applies to market orders") {
  const auto rig = test::virtual_rig();
  const bool applies = GENERATE(false, true);
  rig->venue.inject_faults([&](VenueFaults& bad) { bad.caps_market_notional = applies; });
  rig->restart();
  REQUIRE(rig->run_until([&] { return rig->desk().is_connected(); }));
  CHECK(rig->desk().instrument()->notional_max == Money::whole(applies ? 9'000'000 : 0));
}

TEST_CASE("The coins of a delisted symbol are still held after a restart") {
  const auto rig = test::virtual_rig();
  rig->venue.inject_faults([](VenueFaults& bad) { bad.delisted = true; });
  rig->restart();
  rig->check_books_match();
  CHECK_FALSE(rig->desk().instrument()->trades);
}

TEST_CASE("The adapter reports the account's fee rate, including taxes") {
  const auto rig = test::loopback_rig();
  REQUIRE(rig->run_until([&] { return rig->hours().status != QueryStatus::try_again; }));
  CHECK(rig->hours().terms->at(0).fee_rate == Ratio::parse("0.001"));
}

TEST_CASE("After a status 429 or 418, no request is sent until the venue allows it") {
  on_both_rigs([](Rig& rig) {
    rig.venue.inject_faults([](VenueFaults& bad) { bad.too_many_requests = 1; });
    rig.check_books_match();
    rig.venue.inject_faults([](VenueFaults& bad) {
      bad.bans = 1;
      bad.wait_ms = 1'500;
    });
    rig.check_books_match();
    CHECK(rig.desk().alert_count("VENUE_PAUSE") >= 2);
    CHECK(rig.venue.request_count("while forbidden") <= 8);  // requests that were already in flight
    rig.ends_with_status(rig.buy("0.01"), "filled");
  });
}

TEST_CASE("The rate limit on new orders does not hold back a cancel") {
  const auto rig = test::virtual_rig();
  REQUIRE(rig->run_until([&] { return rig->desk().is_connected(); }));
  const auto resting = rig->buy("0.01", "100");
  REQUIRE(rig->run_until([&] { return rig->venue.open() == 1; }));
  rig->venue.inject_faults([](VenueFaults& bad) { bad.too_many_orders = 1; });
  rig->ends_with_status(rig->buy("0.01"), "rejected");
  rig->cancel(resting);
  rig->advance_ms(200);
  CHECK(rig->venue.open() == 0);
  rig->ends_with_status(rig->buy("0.01"), "rejected");
  CHECK(rig->venue.request_count("order.place") == 2);
  rig->advance_ms(11'000);
  rig->ends_with_status(rig->buy("0.01"), "filled");
  rig->check_books_match();
}

TEST_CASE("After a restart, the fills of an order are found although a cancel has replaced its client id") {
  const bool replaced = GENERATE(false, true);
  const auto rig = test::virtual_rig();
  REQUIRE(rig->run_until([&] { return rig->desk().is_connected(); }));
  const auto order = rig->buy("0.02", "100");
  REQUIRE(rig->run_until([&] { return rig->venue.open() == 1; }));
  if (replaced) rig->change(order, 1, "101");
  rig->advance_ms(500);
  rig->venue.cancel_unreported(text_of(order) + (replaced ? "_2" : ""), "0.01");
  rig->restart();
  rig->ends_with_status(order, "canceled");
  CHECK(rig->desk().find(text_of(order))->filled == Quantity::parse("0.01"));
  CHECK(rig->venue.request_count("an order that is not there") == 0);
  rig->check_books_match();
}

TEST_CASE("Orders still reach the venue if the clock is an hour off or jumps") {
  on_both_rigs([](Rig& rig) {
    rig.venue.inject_faults([](VenueFaults& bad) { bad.clock_ahead_ms = 3'600'000; });
    const auto refused = rig.buy("0.01");
    rig.ends_with_status(refused, "rejected");  // the venue rejects the timestamp
    rig.advance_ms(300);
    rig.ends_with_status(rig.buy("0.01"), "filled");
  });
}

TEST_CASE("An order that violates newly changed filters is rejected, and the new filters are reported") {
  on_both_rigs([](Rig& rig) {
    CHECK(rig.desk().instrument()->lot == Quantity::parse("0.00001"));
    CHECK(rig.desk().instrument()->quantity_max == Quantity::parse("120.5"));
    CHECK(rig.desk().instrument()->notional_min == Money::whole(5));
    rig.venue.set_lot("0.001");
    const auto order = rig.buy("0.01234");
    rig.ends_with_status(order, "rejected");
    CHECK(rig.desk().final_message_of(order) == "Filter failure: LOT_SIZE");
    CHECK(rig.run_until([&] { return rig.desk().instrument()->lot == Quantity::parse("0.001"); }));
  });
}

TEST_CASE("A connection is replaced before its maximum age, without affecting orders") {
  BinanceSettings settings = test::quick_settings();
  settings.rules.connection_age_ms_max = 700;
  const auto order_after_order = [](Rig& rig) {
    for (int i = 0; i < 12; ++i) {
      rig.ends_with_status(rig.buy("0.001"), "filled");
      rig.advance_ms(250);
    }
    CHECK(rig.venue.connections() >= 3);
  };
  on_both_rigs(order_after_order, settings);
}

TEST_CASE("A connection is replaced when the venue announces its shutdown") {
  on_both_rigs([](Rig& rig) {
    const auto resting = rig.buy("0.01", "49000");
    REQUIRE(rig.run_until([&] { return rig.desk().accepted(resting); }));
    rig.venue.end_connections(true);
    REQUIRE(rig.run_until([&] { return rig.venue.connections() >= 2; }));
    CHECK(rig.desk().is_connected());
    rig.venue.set_price("48000");
    rig.ends_with_status(resting, "filled");
  });
}

TEST_CASE("Trades during a disconnection are recovered after the reconnect") {
  on_both_rigs([](Rig& rig) {
    const auto resting = rig.buy("0.02", "49000");
    REQUIRE(rig.run_until([&] { return rig.desk().accepted(resting); }));
    rig.venue.inject_faults([](VenueFaults& bad) { bad.lose_events = 1; });
    rig.venue.end_connections(false);
    rig.venue.fill(text_of(resting), "0.015");
    CHECK(rig.run_until([&] { return rig.desk().filled(resting) == Quantity::parse("0.015"); }));
    CHECK(rig.run_until([&] { return rig.desk().is_connected(); }));
  });
}

TEST_CASE("A fill that is reported after the cancel is booked before the order ends") {
  on_both_rigs([](Rig& rig) {
    const auto order = rig.buy("0.02", "49000");
    REQUIRE(rig.run_until([&] { return rig.desk().accepted(order); }));
    rig.venue.inject_faults([](VenueFaults& bad) { bad.fill_during_cancel = 1; });
    rig.cancel(order);
    rig.ends_with_status(order, "canceled");
    CHECK(rig.desk().filled(order) == Quantity::parse("0.01"));
  });
}

TEST_CASE("A late cancel changes nothing, and a repeated cancel gets a response") {
  on_both_rigs([](Rig& rig) {
    const auto filled = rig.buy("0.02", "49000");
    REQUIRE(rig.run_until([&] { return rig.desk().accepted(filled); }));
    rig.venue.inject_faults([](VenueFaults& bad) { bad.lose_events = 1; });
    rig.venue.fill(text_of(filled), "0.02");
    rig.cancel(filled);
    rig.ends_with_status(filled, "filled");
    const auto canceled = rig.buy("0.02", "49000");
    REQUIRE(rig.run_until([&] { return rig.desk().accepted(canceled); }));
    rig.cancel(canceled);
    rig.cancel(canceled);
    rig.ends_with_status(canceled, "canceled");
    rig.cancel(canceled);
  });
}

TEST_CASE("An amendment replaces the remainder under a new client id, and all fills belong to the original order") {
  on_both_rigs([](Rig& rig) {
    const auto order = rig.buy("0.02", "49000");
    REQUIRE(rig.run_until([&] { return rig.desk().accepted(order); }));
    rig.venue.inject_faults([](VenueFaults& bad) { bad.fill_during_cancel = 1; });
    rig.change(order, 1, "49500");
    REQUIRE(rig.run_until([&] { return rig.desk().changes().size() == 1; }));
    CHECK(rig.desk().changes()[0].changed);
    CHECK(rig.desk().filled(order) == Quantity::parse("0.01"));
    CHECK(rig.desk().find(text_of(order) + "_2")->command.order == order);
    rig.change(order, 1, "49500");  // a retry gets a response too
    REQUIRE(rig.run_until([&] { return rig.desk().changes().size() == 2; }));
    CHECK(rig.venue.orders() == 2);
    rig.change(order, 2, "");
    rig.ends_with_status(order, "filled");
    CHECK(rig.desk().filled(order) == Quantity::parse("0.02"));
    CHECK(rig.venue.orders() == 3);
  });
}

TEST_CASE("If the replacement order of an amendment is lost, the order ends and is not resent") {
  on_both_rigs([](Rig& rig) {
    const auto order = rig.buy("0.02", "49000");
    REQUIRE(rig.run_until([&] { return rig.desk().accepted(order); }));
    rig.venue.inject_faults([](VenueFaults& bad) { bad.lose_orders = 1; });
    rig.change(order, 1, "49500");
    rig.ends_with_status(order, "canceled");
    CHECK_FALSE(rig.desk().changes().at(0).changed);
    CHECK(rig.venue.orders() == 1);
  });
}

TEST_CASE("Manual orders are reported, but not cancelled") {
  on_both_rigs([](Rig& rig) {
    rig.venue.place_manual_order(Side::buy, "0.5");
    rig.venue.place_manual_order(Side::sell, "0.1", "60000");
    CHECK(rig.run_until([&] { return rig.desk().external_reports() >= 3; }));
    rig.ends_with_status(rig.buy("0.01"), "filled");
    rig.advance_ms(1'500);
    CHECK(rig.venue.open() == 1);
    CHECK(rig.venue.request_count("order.cancel") == 0);
  });
}

TEST_CASE("Fees in BNB and transfers of coins are reported, but transfers of cash are not") {
  on_both_rigs([](Rig& rig) {
    rig.venue.inject_faults([](VenueFaults& bad) { bad.fees_in_bnb = true; });
    rig.ends_with_status(rig.buy("0.01"), "filled");
    rig.ends_with_status(rig.sell("0.01"), "filled");
    CHECK(rig.desk().bought() == Quantity{});
    CHECK(rig.desk().fees_in("BNB") == Money::parse("0.0002469"));
    CHECK(rig.venue.balance("BNB") == Money::whole(10) - rig.desk().fees_in("BNB"));
    rig.venue.move_money("USDT", "-250.50");
    rig.venue.move_money("BTC", "0.5");
    CHECK(rig.run_until([&] { return rig.desk().bought() == Quantity::parse("0.5"); }));
    CHECK(rig.desk().cash() == Money{});
    rig.venue.move_money("USDT", "250.50");  // the rig has no books, and compares the balance with the reports
  });
}

TEST_CASE("A restarted process takes over the open orders, even during an amendment") {
  on_both_rigs([](Rig& rig) {
    const auto resting = rig.buy("0.02", "49000");
    const auto other = rig.buy("0.01", "48500");
    REQUIRE(rig.run_until([&] { return rig.desk().accepted(resting) && rig.desk().accepted(other); }));
    rig.change(resting, 1, "49500");
    REQUIRE(rig.run_until([&] { return rig.desk().find(text_of(resting) + "_2").has_value(); }));
    rig.restart();
    rig.venue.fill(text_of(other), "0.004");
    REQUIRE(rig.run_until([&] { return rig.desk().is_connected() && rig.desk().filled(other) == Quantity::parse("0.004"); }));
    rig.advance_ms(1'500);
    CHECK(rig.venue.open() == 2);
    rig.venue.set_price("48000");
    rig.ends_with_status(resting, "filled");
    rig.ends_with_status(other, "filled");
  });
}

TEST_CASE("A rejection carries the venue's message") {
  on_both_rigs([](Rig& rig) {
    const auto poor = rig.buy("1000");
    rig.ends_with_status(poor, "rejected");
    CHECK(rig.desk().final_message_of(poor) == "INSUFFICIENT_FUNDS: Account has insufficient balance for requested action.");
    OrderCommanded order = test::order_of("TIOC", Side::buy, "0.01", "49000");
    order.time_in_force = TimeInForce::immediate;
    rig.ends_with_status(rig.place(order), "expired");
    order = test::order_of("TSTOP", Side::sell, "0.01", "48000");
    order.type = OrderType::stop_limit;
    order.stop = Price::whole(48'500);
    const auto stop = rig.place(order);
    REQUIRE(rig.run_until([&] { return rig.desk().accepted(stop); }));
    rig.venue.set_price("48400");
    rig.ends_with_status(stop, "filled");
  });
}

TEST_CASE("While the WebSocket API is down, queries and cancels use REST, and new orders are refused locally") {
  on_both_rigs([](Rig& rig) {
    const auto filled = rig.buy("0.02", "49000");
    const auto canceled = rig.buy("0.01", "48500");
    REQUIRE(rig.run_until([&] { return rig.desk().accepted(filled) && rig.desk().accepted(canceled); }));
    rig.venue.inject_faults([](VenueFaults& bad) { bad.refuse_streams = true; });
    rig.venue.end_connections(false);
    REQUIRE(rig.run_until([&] { return !rig.desk().is_connected(); }));
    rig.venue.fill(text_of(filled), "0.02");
    rig.ends_with_status(filled, "filled");
    rig.cancel(canceled);
    rig.ends_with_status(canceled, "canceled");
    CHECK(rig.venue.request_count("REST order.cancel") >= 1);
    const auto refused = rig.buy("0.01");
    rig.ends_with_status(refused, "rejected");
    CHECK(rig.desk().final_message_of(refused) == "NOT_CONNECTED");
    rig.check_books_match();
    rig.venue.inject_faults([](VenueFaults& bad) { bad.refuse_streams = false; });
    REQUIRE(rig.run_until([&] { return rig.desk().is_connected(); }));
    rig.ends_with_status(rig.buy("0.01"), "filled");
  });
}

TEST_CASE("An order that arrives after it was declared lost is cancelled at once, with an alert") {
  on_both_rigs([](Rig& rig) {
    rig.venue.inject_faults([](VenueFaults& bad) {
      bad.late_orders = 1;
      bad.late_by_ms = 2'000;
    });
    const auto late = rig.buy("0.01", "49000");
    rig.ends_with_status(late, "rejected");
    REQUIRE(rig.run_until([&] { return rig.venue.orders() == 1; }));
    CHECK(rig.run_until([&] { return rig.venue.open() == 0; }));
    CHECK(rig.desk().alert_count("ORDER_UNANSWERED") == 1);
  });
}

TEST_CASE("An order that cannot be queried and a rejected API key each raise an alert") {
  const auto rig = test::virtual_rig();
  REQUIRE(rig->run_until([&] { return rig->desk().is_connected(); }));
  rig->venue.inject_faults([](VenueFaults& bad) {
    bad.lose_orders = 1;
    bad.bans = 1;
    bad.wait_ms = 45'000;
  });
  const auto lost = rig->buy("0.01");
  rig->advance_ms(25'000);
  CHECK(rig->desk().final_status_of(lost).empty());
  CHECK(rig->desk().alert_count("ORDER_UNANSWERED") == 0);
  rig->advance_ms(10'000);
  CHECK(rig->desk().alert_count("ORDER_UNANSWERED") == 1);
  rig->ends_with_status(lost, "rejected");
  rig->venue.inject_faults([](VenueFaults& bad) { bad.refuse_key = true; });
  rig->venue.end_connections(false);
  rig->advance_ms(5'000);
  CHECK(rig->desk().alert_count("KEY_REFUSED") == 1);
  CHECK_FALSE(rig->desk().is_connected());
  rig->venue.inject_faults([](VenueFaults& bad) { bad.refuse_key = false; });
  REQUIRE(rig->run_until([&] { return rig->desk().is_connected(); }));
  rig->check_books_match();
}
