// Tests of the order lifecycle with a well-behaved FIX broker.
#include "tests/lib/fix/desk_and_broker.hpp"

using namespace tally;

TEST_CASE("An order fills in parts, and both sides have the same position") {
  DeskAndBroker both;
  both.begin();
  both.place("T1");
  both.broker.fill("T1", 4, "10.5");
  both.broker.fill("T1", 6, "10.25");
  REQUIRE(both.desk.wait([&] { return both.desk.order("T1").closed; }));
  const FixMessage order = both.broker.newest("D");
  CHECK(order.text(55) == "SPY US");
  CHECK(order.text(40) == "2");
  CHECK(order.text(44) == "10");
  CHECK(order.text(59) == "1");
  CHECK(order.text(21) == "1");
  const auto trades = both.desk.executions({});
  REQUIRE(trades.size() == 2);
  CHECK(trades[1].last_price == Price::parse("10.25"));
  CHECK(trades[1].cumulative_quantity == Quantity::whole(10));
  both.settled();
  const VenueStateReported state = both.ask();
  CHECK(state.complete);
  CHECK(state.executions.size() == 2);
  CHECK(state.open_orders.empty());
  REQUIRE(state.positions.size() == 1);
  CHECK(state.positions[0].quantity == Quantity::whole(10));
}

TEST_CASE("A cancel ends an order, and one that comes too late is refused") {
  DeskAndBroker both;
  both.begin();
  const OrderCommanded order = both.place("T1");
  both.adapter->cancel({order.order, order.batch.product, order.account, {}}, both.desk.order("T1"));
  REQUIRE(both.desk.wait([&] { return both.desk.order("T1").closed; }));
  CHECK(both.desk.reports(ExecutionType::canceled, "T1") == 1);

  const OrderCommanded second = both.place("T2");
  both.broker.fill("T2", 10, "10", false);
  both.adapter->cancel({second.order, second.batch.product, second.account, {}}, both.desk.order("T2"));
  REQUIRE(both.desk.wait([&] { return both.desk.reports(ExecutionType::cancel_rejected, "T2") == 1; }));
}

TEST_CASE("An amendment is one message that refers to the last accepted ClOrdID, and fills under either id go to the order") {
  DeskAndBroker both;
  both.begin();
  const OrderCommanded order = both.place("T1");
  OrderChangeCommanded change{
      order.order, 1, order.batch.product, order.account, Side::buy, order.quantity, OrderType::limit, Price::parse("11"), {}};
  const FixMessage under_the_old_name = both.broker.fill("T1", 1, "10", false);
  both.adapter->change(change, both.desk.order("T1"));
  REQUIRE(both.desk.wait([&] { return both.desk.said<OrderChangeReported>().size() == 1; }));
  CHECK(both.desk.said<OrderChangeReported>()[0].changed);
  CHECK(both.broker.newest("G").text(41) == "T1");
  both.broker.line.send(under_the_old_name);
  both.broker.fill("T1", 2, "11");

  change.number = 2;
  change.type = OrderType::market;
  both.adapter->change(change, both.desk.order("T1"));
  REQUIRE(both.desk.wait([&] { return both.desk.said<OrderChangeReported>().size() == 2; }));
  CHECK(both.broker.newest("G").text(41) == "T1R1");
  CHECK(both.broker.newest("G").text(11) == "T1R2");
  both.broker.fill("T1", 7, "12");
  REQUIRE(both.desk.wait([&] { return both.desk.order("T1").closed; }));
  both.settled();

  both.adapter->change(change, both.desk.order("T1"));  // a retry, as if the account had missed the response
  CHECK(both.broker.came("G") == 2);
}

TEST_CASE("Stop prices and time in force are mapped to their FIX fields") {
  DeskAndBroker both;
  OrderCommanded order = both.desk.add("T1", Side::sell, 3, OrderType::stop_limit, "9", TimeInForce::whole_or_none);
  order.stop = Price::parse("9.5");
  FixSettings settings = settings_to(1);
  const FixAdapter adapter(settings, {{ProductId("SPY"), "SPY"}}, both.directory.path());
  const std::string text = adapter.preview(order);
  for (const char* part : {"35=D|", "|54=2|", "|40=4|", "|44=9|", "|99=9.5|", "|59=4|", "|38=3|"}) {
    CAPTURE(part, text);
    CHECK(text.find(part) != std::string::npos);
  }
}

TEST_CASE("A day order expires at the end of the day, but a GTC order does not") {
  DeskAndBroker both;
  both.begin();
  const OrderCommanded day = both.desk.add("T1", Side::buy, 10, OrderType::limit, "10", TimeInForce::day);
  REQUIRE_FALSE(both.adapter->place(day));
  both.place("T2");
  REQUIRE(both.desk.wait([&] { return both.broker.has("T1"); }));
  both.broker.say("T2", '3', '3');
  both.broker.say("T1", '3', '3');
  REQUIRE(both.desk.wait([&] { return both.desk.order("T1").closed; }));
  CHECK(both.desk.reports(ExecutionType::expired, "T1") == 1);
  CHECK_FALSE(both.desk.order("T2").closed);
}

TEST_CASE("An order whose quantity the broker reduces ends when that quantity is filled") {
  DeskAndBroker both;
  both.begin();
  both.place("T1");
  both.broker.say("T1", 'D', '0', {{378, "5"}, {58, "partly declined"}});
  REQUIRE(both.desk.wait([&] { return both.desk.noted("ORDER_RESTATED") == 1; }));
  FixMessage last = both.broker.fill("T1", 4, "10", false);
  for (FixField& field : last.fields)
    if (field.tag == 39) field.value = "2";
  both.broker.line.send(last);
  REQUIRE(both.desk.wait([&] { return both.desk.order("T1").closed; }));
  CHECK(both.desk.order("T1").filled == Quantity::whole(4));
}

TEST_CASE("A broker rejection ends the order, unless the reason is a duplicate id") {
  DeskAndBroker both;
  both.broker.answers_orders = false;
  both.begin();
  both.place("T1");
  both.broker.say("T1", '8', '8', {{103, "1"}, {58, "no such symbol"}});
  REQUIRE(both.desk.wait([&] { return both.desk.order("T1").closed; }));
  both.place("T2");
  both.broker.say("T2", '8', '0', {{103, "6"}, {58, "duplicate order"}});
  REQUIRE(both.desk.wait([&] { return !both.desk.order("T2").venue_order.empty(); }));  // its status was queried
  CHECK_FALSE(both.desk.order("T2").closed);
}

TEST_CASE("A trade can be busted, or corrected in price or quantity") {
  DeskAndBroker both;
  both.begin();
  both.place("T1");
  const FixMessage first = both.broker.fill("T1", 2, "10");
  const FixMessage second = both.broker.fill("T1", 3, "10");
  const FixMessage third = both.broker.fill("T1", 4, "10");
  REQUIRE(both.desk.wait([&] { return both.desk.position() == Quantity::whole(9); }));
  both.broker.say("T1", 'H', '1', {{19, first.text(17)}, {32, "2"}, {31, "10"}});
  both.broker.say("T1", 'G', '1', {{19, second.text(17)}, {32, "3"}, {31, "9.75"}});
  both.broker.say("T1", 'G', '1', {{19, third.text(17)}, {32, "5"}, {31, "10"}});
  REQUIRE(both.desk.wait([&] { return both.desk.position() == Quantity::whole(8); }));
  const auto trades = both.desk.executions({});
  REQUIRE(trades.size() == 2);
  CHECK(trades[0].last_price == Price::parse("9.75"));
  CHECK(trades[1].last_quantity == Quantity::whole(5));
}

TEST_CASE("Fees are reported in their own currency") {
  DeskAndBroker both;
  both.begin();
  both.place("T1");
  FixMessage fill = both.broker.fill("T1", 4, "10", false);
  for (const FixField& field : std::vector<FixField>{{12, "0.005"}, {13, "1"}, {136, "1"}, {137, "0.5"}, {138, "EUR"}})
    fill.fields.push_back(field);
  both.broker.line.send(fill);
  REQUIRE(both.desk.wait([&] { return both.desk.position() == Quantity::whole(4); }));
  const auto trades = both.desk.said<TradeReported>();
  REQUIRE(trades.size() == 1);
  CHECK(trades[0].trade.fee == Money::parse("0.02"));
  CHECK(trades[0].fee_asset == "EUR");
  CHECK(trades[0].fee_amount == Money::parse("0.5"));
}

TEST_CASE("An external order is noted but not cancelled, and its trades count for the account") {
  DeskAndBroker both;
  both.begin();
  both.broker.trade_of_somebody_else("2", 3);
  REQUIRE(both.desk.wait([&] { return both.desk.noted("ORDER_OF_OTHERS") == 1; }));
  const auto facts = both.desk.said<VenueFactReported>();
  REQUIRE(facts.size() == 1);
  CHECK(facts[0].quantity == Quantity::whole(-3));
  CHECK(facts[0].product == ProductId("SPY"));
  CHECK(both.broker.came("F") == 0);
  both.settled();
}
