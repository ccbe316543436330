// Tests of the order lifecycle with a well-behaved FIX broker. The fixture's `desk` records the adapter's reports.
#include "tests/lib/fix/desk_and_broker.hpp"

using namespace tally;

TEST_CASE("An order fills in parts, and both sides have the same position") {
  DeskAndBroker fixture;
  fixture.begin();
  fixture.place("T1");
  fixture.broker.fill("T1", 4, "10.5");
  fixture.broker.fill("T1", 6, "10.25");
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.order("T1").closed; }));
  const FixMessage order = fixture.broker.newest("D");
  CHECK(order.text(55) == "SPY US");
  CHECK(order.text(40) == "2");
  CHECK(order.text(44) == "10");
  CHECK(order.text(59) == "1");
  CHECK(order.text(21) == "1");
  const auto trades = fixture.desk.executions({});
  REQUIRE(trades.size() == 2);
  CHECK(trades[1].last_price == Price::parse("10.25"));
  CHECK(trades[1].cumulative_quantity == Quantity::whole(10));
  fixture.check_consistency();
  const VenueStateReported state = fixture.query_state();
  CHECK(state.complete);
  CHECK(state.executions.size() == 2);
  CHECK(state.open_orders.empty());
  REQUIRE(state.positions.size() == 1);
  CHECK(state.positions[0].quantity == Quantity::whole(10));
}

TEST_CASE("A cancel ends an order, and one that comes too late is refused") {
  DeskAndBroker fixture;
  fixture.begin();
  const OrderCommanded order = fixture.place("T1");
  fixture.adapter->cancel({order.order, order.batch.product, order.account, {}}, fixture.desk.order("T1"));
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.order("T1").closed; }));
  CHECK(fixture.desk.reports(ExecutionType::canceled, "T1") == 1);

  const OrderCommanded second = fixture.place("T2");
  fixture.broker.fill("T2", 10, "10", false);
  fixture.adapter->cancel({second.order, second.batch.product, second.account, {}}, fixture.desk.order("T2"));
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.reports(ExecutionType::cancel_rejected, "T2") == 1; }));
}

TEST_CASE("An amendment is one message that refers to the last accepted ClOrdID, and fills under either id go to the order") {
  DeskAndBroker fixture;
  fixture.begin();
  const OrderCommanded order = fixture.place("T1");
  OrderChangeCommanded change{
      order.order, 1, order.batch.product, order.account, Side::buy, order.quantity, OrderType::limit, Price::parse("11"), {}};
  const FixMessage under_the_old_name = fixture.broker.fill("T1", 1, "10", false);
  fixture.adapter->change(change, fixture.desk.order("T1"));
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.reports_of<OrderChangeReported>().size() == 1; }));
  CHECK(fixture.desk.reports_of<OrderChangeReported>()[0].changed);
  CHECK(fixture.broker.newest("G").text(41) == "T1");
  fixture.broker.line.send(under_the_old_name);
  fixture.broker.fill("T1", 2, "11");

  change.number = 2;
  change.type = OrderType::market;
  fixture.adapter->change(change, fixture.desk.order("T1"));
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.reports_of<OrderChangeReported>().size() == 2; }));
  CHECK(fixture.broker.newest("G").text(41) == "T1R1");
  CHECK(fixture.broker.newest("G").text(11) == "T1R2");
  fixture.broker.fill("T1", 7, "12");
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.order("T1").closed; }));
  fixture.check_consistency();

  fixture.adapter->change(change, fixture.desk.order("T1"));  // a retry, as if the account had missed the response
  CHECK(fixture.broker.count_received("G") == 2);
}

TEST_CASE("Stop prices and time in force are mapped to their FIX fields") {
  DeskAndBroker fixture;
  OrderCommanded order = fixture.desk.add("T1", Side::sell, 3, OrderType::stop_limit, "9", TimeInForce::whole_or_none);
  order.stop = Price::parse("9.5");
  FixSettings settings = settings_to(1);
  const FixAdapter adapter(settings, {{ProductId("SPY"), "SPY"}}, fixture.directory.path());
  const std::string text = adapter.preview(order);
  for (const char* part : {"35=D|", "|54=2|", "|40=4|", "|44=9|", "|99=9.5|", "|59=4|", "|38=3|"}) {
    CAPTURE(part, text);
    CHECK(text.find(part) != std::string::npos);
  }
}

TEST_CASE("A day order expires at the end of the day, but a GTC order does not") {
  DeskAndBroker fixture;
  fixture.begin();
  const OrderCommanded day = fixture.desk.add("T1", Side::buy, 10, OrderType::limit, "10", TimeInForce::day);
  REQUIRE_FALSE(fixture.adapter->place(day));
  fixture.place("T2");
  REQUIRE(fixture.desk.wait([&] { return fixture.broker.has("T1"); }));
  fixture.broker.send_execution_report("T2", '3', '3');
  fixture.broker.send_execution_report("T1", '3', '3');
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.order("T1").closed; }));
  CHECK(fixture.desk.reports(ExecutionType::expired, "T1") == 1);
  CHECK_FALSE(fixture.desk.order("T2").closed);
}

TEST_CASE("An order whose quantity the broker reduces ends when that quantity is filled") {
  DeskAndBroker fixture;
  fixture.begin();
  fixture.place("T1");
  fixture.broker.send_execution_report("T1", 'D', '0', {{378, "5"}, {58, "partly declined"}});
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.noted("ORDER_RESTATED") == 1; }));
  FixMessage last = fixture.broker.fill("T1", 4, "10", false);
  for (FixField& field : last.fields)
    if (field.tag == 39) field.value = "2";
  fixture.broker.line.send(last);
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.order("T1").closed; }));
  CHECK(fixture.desk.order("T1").filled == Quantity::whole(4));
}

TEST_CASE("A broker rejection ends the order, unless the reason is a duplicate id") {
  DeskAndBroker fixture;
  fixture.broker.acknowledges_orders = false;
  fixture.begin();
  fixture.place("T1");
  fixture.broker.send_execution_report("T1", '8', '8', {{103, "1"}, {58, "no such symbol"}});
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.order("T1").closed; }));
  fixture.place("T2");
  fixture.broker.send_execution_report("T2", '8', '0', {{103, "6"}, {58, "duplicate order"}});
  REQUIRE(fixture.desk.wait([&] { return !fixture.desk.order("T2").venue_order.empty(); }));  // its status was queried
  CHECK_FALSE(fixture.desk.order("T2").closed);
}

TEST_CASE("A trade can be busted, or corrected in price or quantity") {
  DeskAndBroker fixture;
  fixture.begin();
  fixture.place("T1");
  const FixMessage first = fixture.broker.fill("T1", 2, "10");
  const FixMessage second = fixture.broker.fill("T1", 3, "10");
  const FixMessage third = fixture.broker.fill("T1", 4, "10");
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.position() == Quantity::whole(9); }));
  fixture.broker.send_execution_report("T1", 'H', '1', {{19, first.text(17)}, {32, "2"}, {31, "10"}});
  fixture.broker.send_execution_report("T1", 'G', '1', {{19, second.text(17)}, {32, "3"}, {31, "9.75"}});
  fixture.broker.send_execution_report("T1", 'G', '1', {{19, third.text(17)}, {32, "5"}, {31, "10"}});
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.position() == Quantity::whole(8); }));
  const auto trades = fixture.desk.executions({});
  REQUIRE(trades.size() == 2);
  CHECK(trades[0].last_price == Price::parse("9.75"));
  CHECK(trades[1].last_quantity == Quantity::whole(5));
}

TEST_CASE("Fees are reported in their own currency") {
  DeskAndBroker fixture;
  fixture.begin();
  fixture.place("T1");
  FixMessage fill = fixture.broker.fill("T1", 4, "10", false);
  for (const FixField& field : std::vector<FixField>{{12, "0.005"}, {13, "1"}, {136, "1"}, {137, "0.5"}, {138, "EUR"}})
    fill.fields.push_back(field);
  fixture.broker.line.send(fill);
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.position() == Quantity::whole(4); }));
  const auto trades = fixture.desk.reports_of<TradeReported>();
  REQUIRE(trades.size() == 1);
  CHECK(trades[0].trade.fee == Money::parse("0.02"));
  CHECK(trades[0].fee_asset == "EUR");
  CHECK(trades[0].fee_amount == Money::parse("0.5"));
}

TEST_CASE("An external order is noted but not cancelled, and its trades count for the account") {
  DeskAndBroker fixture;
  fixture.begin();
  fixture.broker.book_external_trade("2", 3);
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.noted("ORDER_OF_OTHERS") == 1; }));
  const auto facts = fixture.desk.reports_of<VenueFactReported>();
  REQUIRE(facts.size() == 1);
  CHECK(facts[0].quantity == Quantity::whole(-3));
  CHECK(facts[0].product == ProductId("SPY"));
  CHECK(fixture.broker.count_received("F") == 0);
  fixture.check_consistency();
}
