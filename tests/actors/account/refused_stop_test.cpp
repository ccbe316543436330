// Tests of protective stops that cannot rest at the broker, or can rest only in part.
#include "tests/actors/account/long_with_stop.hpp"

using namespace tally;
using namespace tally::account;

TEST_CASE_METHOD(LongWithStop, "A stop that is not resting at the broker causes no sale until its price is crossed") {
  const bool is_supported = GENERATE(true, false);
  rejects_stops = is_supported ? "outside the price band" : "STOPS_UNSUPPORTED: none here";
  submit(rig.venue.expire(stops().at(0).order, rig.now));
  wait(120);
  CHECK(pool.alerts("STOP_REFUSED") == 1);
  CHECK(rig.all<AlertTriggered>().back().severity == (is_supported ? Severity::critical : Severity::warning));
  CHECK(rows().at(0).unrested_since.has_value() == is_supported);
  submit(MarketHoursReported{product, {rig.now, rig.now + ns_per_day}, rig.now});  // a daily bar ends after the close
  price("95.01");
  CHECK(rows().at(0).watched.text() == "70");
  price("95");
  CHECK(at_broker().text() == "0");
}

TEST_CASE_METHOD(ProtectedAccount, "A stop too far from the market for the broker is monitored locally until it can be placed") {
  const bool is_long = GENERATE(true, false);
  join("a1", 100);
  protect("a");
  rejects_stops = "the level is too far from the price";
  signal("a", is_long ? 1 : -1);
  wait(3'000);
  price(is_long ? "99.01" : "100.99");
  CHECK(rig.all<StopOrderPlanned>().size() == 4);
  CHECK(pool.alerts("STOP_REFUSED") == 0);
  CHECK_FALSE(rows().at(0).unrested_since);
  CHECK(rows().at(0).note.starts_with("the level is too far"));
  SECTION("its level is crossed") {
    price(is_long ? "95" : "105");
    CHECK(at_broker().text() == "0");
  }
  SECTION("the price moves towards it") {
    price(is_long ? "99" : "101");
    CHECK(rig.all<StopOrderPlanned>().size() == 5);
    rejects_stops.clear();
    price(is_long ? "97" : "103");
    CHECK(stops().size() == 1);
  }
  SECTION("the band reaches it after a restart") {
    restart();
    rejects_stops.clear();
    wait(900);
    CHECK(stops().size() == 1);
  }
}

TEST_CASE_METHOD(LongWithStop, "A stop that has become too distant warns once, and does not hold back a nearer one") {
  join("b1", 10);
  protect("b");
  signal("b", 1, "0.02");
  rejects_stops = "the level is too far from the price";
  submit(rig.venue.expire(stops().at(0).order, rig.now));
  wait(1'000);
  CHECK(pool.alerts("STOP_REFUSED") == 1);
  CHECK(rig.all<AlertTriggered>().back().severity == Severity::warning);
  rejects_stops.clear();
  submit(rig.venue.expire(stops().at(0).order, rig.now));
  wait(20);
  CHECK(resting() == "sell 10 at 98");
}

TEST_CASE_METHOD(LongWithStop, "If the growth of a stop cannot rest, the old order stays and only the rest is watched") {
  const bool is_distant = GENERATE(true, false);
  rejects_stops = is_distant ? "the level is too far from the price" : "no";
  join("a3", 50);
  signal("a", 1);
  wait(1'000);
  CHECK(rig.all<OrderCancelCommanded>().empty());
  CHECK(resting() + ", " + rows().at(0).watched.text() + ", " + rows().at(2).watched.text() == "sell 100 at 95, 0, 50");
  CHECK(pool.alerts("STOP_REFUSED") == (is_distant ? 0 : 1));
  if (GENERATE(true, false)) {
    rejects_stops.clear();
    wait(1'000);
    CHECK(stops().size() == (is_distant ? 1 : 2));
    CHECK(rows().at(2).resting.text() == "50");
  }
  if (GENERATE(true, false))
    price("94");
  else
    signal("a", 0);
  wait(20);
  CHECK(at_broker().text() + resting() == "0");
}

TEST_CASE_METHOD(LongWithStop, "If the broker refuses a stop for its new size, the old size and the rest get an order each") {
  blocks_opposite = GENERATE(true, false);
  report_instrument(0);
  stop_size_max = Quantity::whole(100);
  join("a3", 50);
  signal("a", 1);
  wait(1'000);
  CHECK(rig.all<OrderRejected>().size() == 1);
  for (const ProtectedPosition& row : rows()) CHECK(row.resting == row.position);
  price("94", 40);
  wait(20);
  CHECK(at_broker().text() + resting() == "0");
}

TEST_CASE_METHOD(ProtectedAccount, "A distant stop that is rejected during its cancel holds back no exit and no other stop") {
  join("a1", 70);
  join("a2", 30);
  join("b1", 10);
  protect("b");
  signal("b", 1, "0.02");
  signal("a", 1);
  rejects_stops = "the level is too far from the price";
  input(instruction("a", "1"));
  input(FlattenPositions{pool.key(), OperatorId("ada"), "test", {}, {SubscriptionId("a2")}});
  REQUIRE_FALSE(rig.all<CancelRequested>().empty());
  REQUIRE(rig.last<CancelRequested>().batch == rig.last<StopOrderPlanned>().batch);
  REQUIRE(rig.all<OrderRejected>().empty());
  settle();
  CHECK(at_broker().text() == "80");
  wait(60);
  CHECK(rig.all<OrderRejected>().size() == 2);  // the cancelled order, and the one for the remaining position
  CHECK(pool.alerts("STOP_REFUSED") == 0);
  rejects_stops.clear();
  submit(rig.venue.expire(stops().at(0).order, rig.now));
  wait(20);
  CHECK(resting() == "sell 10 at 98");
  SECTION("it rests when the price is nearer") {
    price("99");
    CHECK(resting() == "sell 70 at 95, sell 10 at 98");
  }
  SECTION("it exits when its level is crossed") {
    price("94");
    wait(1'000);
    CHECK(at_broker().text() + resting() == "0");
  }
}

TEST_CASE_METHOD(LongWithStop, "A growth below the broker's minimum is watched until it can have an order of its own") {
  InstrumentReported instrument;
  instrument.product = product;
  instrument.at = rig.now;
  instrument.notional_min = Money::whole(1'000);  // 10 shares can be bought at 100, but not sold at 95
  submit(instrument);
  join("a3", 10);
  signal("a", 1);
  wait(1'000);
  CHECK(rig.all<OrderCancelCommanded>().empty());
  CHECK(resting() + ", " + rows().at(0).watched.text() + ", " + rows().at(2).watched.text() == "sell 100 at 95, 0, 10");
  CHECK(rows().at(2).note == "the broker takes no stop order for this quantity, so the node watches the level");
  CHECK_FALSE(rows().at(2).unrested_since);
  SECTION("it grows again") {
    join("a4", 10);
    signal("a", 1);
    wait(20);
    CHECK(resting() == "sell 120 at 95");
  }
  SECTION("the stop is renewed") {
    submit(rig.venue.expire(stops().at(0).order, rig.now));
    wait(20);
    CHECK(resting() == "sell 110 at 95");
  }
  SECTION("the source exits") {
    signal("a", 0);
    wait(20);
    CHECK(at_broker().text() + resting() == "0");
  }
}

TEST_CASE_METHOD(LongWithStop, "Two stop orders are not merged if the second was accepted long ago") {
  join("a3", 50);
  input(signal_of("a", 1));
  const auto sends_stop = [&] {
    const auto* order = rig.to_venue.empty() ? nullptr : get_if<OrderCommanded>(&rig.to_venue.front());
    return order && order->batch.kind == BatchKind::stop;
  };
  for (int steps = 0; !sends_stop(); ++steps) {
    REQUIRE(steps < 100);
    if (!take_request() && !deliver_report() && !fill_orders()) rig.advance(ns_per_s);
  }
  take_request();
  rig.now = rig.now + ns_per_day;  // the node sleeps before it receives the acceptance
  rejects_stops = "the level is too far from the price";
  restart();
  wait(1'000);
  CHECK(rig.all<OrderCancelCommanded>().empty());
  CHECK(rows().at(0).resting.text() + ", " + rows().at(2).resting.text() == "70, 50");
}
