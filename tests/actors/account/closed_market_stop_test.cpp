// Tests of protective stops while the market is closed.
#include "market/market_data/market_hours.hpp"
#include "tests/actors/account/long_with_stop.hpp"

using namespace tally;
using namespace tally::account;

namespace {

// The market is closed for an hour, and the broker queues orders for the open.
struct QueueingBroker : LongWithStop {
  QueueingBroker() {
    blocks_opposite = true;
    report_broker_terms();
    report_instrument(0);
  }

  void begin_night() {
    wait(1);
    close_market(3'600);
    holds_orders = true;
  }
  std::string queued() {
    Quantity sum;
    for (const auto& [id, order] : rig.venue.orders())
      if (order.open && order.command.type == OrderType::market)
        sum += order.command.side == Side::buy ? order.leaves() : -order.leaves();
    return sum.text();
  }
  std::string needs_node() {
    const char* reason = why_exit_needs_node(rig.state<NettingBook>(product.text()));
    return reason ? reason : "";
  }
};

}  // namespace

TEST_CASE_METHOD(LongWithStop, "A stop stays through a halt and a closed market, and the exit follows at the open") {
  submit(HaltTrading{pool.key(), OperatorId("ada"), "test"});
  submit(MarketHoursReported{product, {rig.now, rig.now + 3'600 * ns_per_s}, rig.now});
  signal("a", 0);
  wait(3'599);
  CHECK(rig.all<OrderCancelCommanded>().empty());
  wait(1);
  CHECK(at_broker().text() + resting() == "0");
}

TEST_CASE_METHOD(QueueingBroker, "A stop is released for an exit that the broker queues, and other positions keep their stops") {
  join("b1", 40);
  protect("b");
  signal("b", 1, "0.1");
  begin_night();
  SECTION("one source exits") {
    signal("a", 0);
    CHECK(queued() + ", " + resting() == "-100, sell 40 at 90");
  }
  SECTION("both exit in one order") {
    input(signal_of("a", 0));
    CHECK(needs_node() == "it waits behind a protective stop or another order");
    signal("b", 0);
    CHECK(queued() + resting() == "-140");
  }
  SECTION("one investor withdraws") {
    submit(WithdrawFunds{pool.key(), InvestorId("a1"), Money::whole(1'950), true});
    CHECK(queued() + ", " + resting() == "-20, sell 40 at 90, sell 80 at 95");
  }
  CHECK(needs_node().empty());
}

TEST_CASE_METHOD(QueueingBroker, "The stop of a short position is cancelled for a queued exit") {
  signal("a", -1);
  REQUIRE(resting() == "buy 98 at 105");
  begin_night();
  signal("a", 0);
  CHECK(queued() + resting() == "98");
}

TEST_CASE_METHOD(QueueingBroker, "A stop is restored if a queued exit is refused, and then stays until the open") {
  begin_night();
  rejects_orders = GENERATE("no", "MARKET_CLOSED: closed");
  signal("a", 0);
  CHECK(resting() == "sell 100 at 95");
  rejects_orders = "";
  wait(3'599);
  CHECK(rig.all<OrderCancelCommanded>().size() == 1);
  CHECK(needs_node() == "the broker refused to queue it");
  holds_orders = false;
  wait(1);
  CHECK(at_broker().text() + resting() == "0");
}

TEST_CASE_METHOD(QueueingBroker,
                 "In a closed market, a reduced stop regains its size if a subscription's queued exit is refused later") {
  begin_night();
  submit(FlattenPositions{pool.key(), OperatorId("ada"), "test", {}, {SubscriptionId("a2")}});
  REQUIRE(queued() + ", " + resting() == "-30, sell 70 at 95");
  for (const ClientOrderId& id : rig.venue.open_orders())
    if (rig.venue.orders().at(id).command.type == OrderType::market) submit(rig.venue.reject(id, rig.now, "no"));
  CHECK(resting() == "sell 100 at 95");
}

TEST_CASE_METHOD(QueueingBroker, "In a closed market, a stop is not cancelled for an order that would prevent placing it again") {
  join("c1", 10);
  SECTION("an entry") {
    begin_night();
    signal("c", 1);
    CHECK(needs_node().empty());
  }
  SECTION("an opposite exit") {
    signal("c", -1);
    begin_night();
    signal("c", 0);
    CHECK(needs_node() == "it waits behind a protective stop or another order");
  }
  wait(60);
  CHECK(queued() == "0");
  CHECK(stops().size() == 1);
}

TEST_CASE_METHOD(QueueingBroker, "An entry waits until a stop that was cancelled for a queued exit is back at the broker") {
  join("c1", 50);
  begin_night();
  const bool is_first = GENERATE(true, false);
  if (is_first) signal("c", 1);
  input(FlattenPositions{pool.key(), OperatorId("ada"), "test", {}, {SubscriptionId("a2")}});
  if (!is_first) signal("c", 1);
  wait(60);
  CHECK(queued() + ", " + resting() + needs_node() == "-30, sell 70 at 95");
}

TEST_CASE_METHOD(QueueingBroker,
                 "If a stop cancelled for a queued exit cannot be placed again, the exit depends on a running node") {
  begin_night();
  rejects_stops = GENERATE("no", "STOPS_UNSUPPORTED: hard to borrow");
  submit(WithdrawFunds{pool.key(), InvestorId("a1"), Money::whole(1'950), true});
  wait(60);
  CHECK(queued() + resting() == "-20");
  CHECK(needs_node() == "a protective stop no longer rests at the broker");
}

TEST_CASE_METHOD(QueueingBroker,
                 "While the market is closed, a stop is cancelled at most three times for an exit that keeps ending unfilled") {
  begin_night();
  const bool is_rejected = GENERATE(true, false);
  if (is_rejected) rejects_orders = "BROKER_UNAVAILABLE: halted";
  signal("a", 0);
  for (int round = 0; round < 20; ++round, wait(30))
    for (const ClientOrderId& id : rig.venue.open_orders())
      if (rig.venue.orders().at(id).command.type == OrderType::market) submit(rig.venue.cancel(id, rig.now));
  CHECK(rig.all<OrderCancelCommanded>().size() == 3);
  CHECK(resting() == "sell 100 at 95");
  CHECK(needs_node() == "it waits behind a protective stop or another order");
}

TEST_CASE_METHOD(QueueingBroker, "A refused exit no longer depends on a running node once the position is closed") {
  begin_night();
  rejects_orders = "no";
  signal("a", 0);
  wait(60);
  REQUIRE_FALSE(needs_node().empty());
  price("94");
  wait(60);
  CHECK(at_broker().text() + needs_node() == "0");
}

TEST_CASE_METHOD(QueueingBroker, "An after-hours quote triggers no stop, but the same price in the next session does") {
  if (GENERATE(false, true)) {
    rejects_stops = "STOPS_UNSUPPORTED: hard to borrow";
    submit(rig.venue.expire(stops().at(0).order, rig.now));
    wait(20);
  }
  price("100");
  begin_night();
  const MarkCaptured quote{product, Price::whole(89), "venue:quote", after_hours_stamp({rig.now, {}}), {}};
  wait(60);
  rig.host().watches().see({&quote, 1});
  submit(quote);
  wait(3'600);
  CHECK(rig.all<StopLevelCrossed>().empty());
  price("89", 0);
  wait(20);
  CHECK(queued() == "-100");
}

TEST_CASE_METHOD(QueueingBroker, "An after-hours price beyond the stop price does not cancel a resting stop") {
  begin_night();
  price("94", 0);
  wait(600);
  CHECK(queued() + ", " + resting() + needs_node() == "0, sell 100 at 95");
}

TEST_CASE_METHOD(QueueingBroker,
                 "If a crossed stop is unfilled at the close, its exit is queued or depends on a running node at the open") {
  const bool queues = GENERATE(true, false);
  const bool is_daily_bar = GENERATE(true, false);
  signal("a", -1);
  const Time midnight{(rig.now.ns / ns_per_day + 1) * ns_per_day};
  rig.advance(midnight - rig.now - 300 * ns_per_s);
  const MarkCaptured close{product, Price::whole(110), "test", is_daily_bar ? midnight : rig.now, {}};
  begin_night();
  if (!queues) submit(InstrumentReported{product, {}, {}, {}, {}, {}, {}, false, "closed", rig.now});
  move_market(Price::whole(110), 0);
  wait(600);
  submit(close);
  wait(14);
  CHECK(resting() == "buy 98 at 105");
  wait(2);
  CHECK(queued() == (queues ? "98" : "0"));
  CHECK(needs_node() == (queues ? "" : "the price is beyond a protective stop that has not closed the position"));
}

TEST_CASE_METHOD(LongWithStop, "An expired stop is renewed in a closed market") {
  InstrumentReported closed;
  closed.product = product;
  closed.trades = false;
  submit(closed);
  submit(rig.venue.expire(stops().at(0).order, rig.now));
  wait(15);
  CHECK(resting() == "sell 100 at 95");
}
