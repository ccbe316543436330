// Tests of a FIX session under broker, network and disk faults. After each fault, check_consistency() checks that no order was
// sent twice or lost, and that both sides have the same position. The fixture's `desk` records the adapter's reports.
#include "node/broker/missed_trade.hpp"
#include "tests/lib/fix/desk_and_broker.hpp"

using namespace tally;

TEST_CASE("A fill after the cancel is booked") {
  DeskAndBroker fixture;
  fixture.begin();
  const OrderCommanded order = fixture.place("T1");
  fixture.adapter->cancel({order.order, order.batch.product, order.account, {}}, fixture.desk.order("T1"));
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.order("T1").closed; }));
  FixMessage late = fixture.broker.fill("T1", 3, "10", false);
  SECTION("with the order's ClOrdID") {}
  SECTION("with only the cancel's ClOrdID") { late.fields[1].value = fixture.broker.newest("F").text(11); }
  fixture.broker.line.send(late);
  fixture.check_consistency();
  CHECK(fixture.desk.order("T1").filled == Quantity::whole(3));
}

TEST_CASE("A fill may arrive before the order's acknowledgement") {
  DeskAndBroker fixture;
  fixture.broker.acknowledges_orders = false;
  fixture.begin();
  fixture.place("T1");
  fixture.broker.fill("T1", 4, "10");
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.position() == Quantity::whole(4); }));
  fixture.broker.send_execution_report("T1", '0', '1');
  fixture.broker.fill("T1", 6, "10");
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.order("T1").closed; }));
  fixture.check_consistency();
}

TEST_CASE("A fill that is reported twice, also on the drop copy, is booked once") {
  const int copy_port = free_port();
  DeskAndBroker fixture([&](FixSettings& settings) { settings.drop_copy = line_to(copy_port, "COPY"); });
  TestBroker copy(copy_port, "COPY");
  copy.line.start();
  fixture.begin();
  REQUIRE(fixture.desk.wait([&] { return copy.line.logged_on(); }));
  fixture.place("T1");
  const FixMessage fill = fixture.broker.fill("T1", 4, "10");
  fixture.broker.line.send(fill);
  FixMessage duplicate_fill = fill;
  duplicate_fill.fields.push_back({97, "Y"});
  fixture.broker.line.send(duplicate_fill);
  copy.line.send(fill);
  fixture.broker.fill("T1", 6, "10");
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.order("T1").closed; }));
  fixture.check_consistency();
  CHECK(fixture.desk.executions({}).size() == 2);
  fixture.stop();
}

TEST_CASE("Trades during a disconnection are resent after the reconnect") {
  DeskAndBroker fixture;
  fixture.begin();
  fixture.place("T1");
  fixture.relay.open = false;
  REQUIRE(fixture.desk.down());
  const OrderCommanded refused = fixture.desk.add("T2", Side::buy, 1);
  CHECK(fixture.adapter->place(refused));
  fixture.broker.fill("T1", 4, "10");
  fixture.broker.fill("T1", 6, "10");
  fixture.relay.open = true;
  REQUIRE(fixture.desk.up());
  CHECK(fixture.desk.order("T1").closed);  // recovered before new orders are accepted
  CHECK(fixture.query_state().complete);
  CHECK(fixture.broker.count_received("D", "T2") == 0);  // the refused order is not sent after the reconnect
  CHECK(fixture.adapter->place(refused));                // a refusal is final
  ExecutionReported rejection;                           // the report that the real desk emits for a refusal
  rejection.order = refused.order;
  rejection.type = ExecutionType::rejected;
  fixture.desk.say({Message(rejection)});
  fixture.check_consistency();
}

TEST_CASE("If the broker sends a gap fill instead of resending a trade") {
  const auto lose_a_fill = [](DeskAndBroker& fixture) {
    fixture.begin();
    fixture.place("T1");
    fixture.broker.line.resends = false;
    fixture.relay.open = false;
    REQUIRE(fixture.desk.down());
    FixMessage missed = fixture.broker.fill("T1", 4, "10");
    fixture.relay.open = true;
    return missed;
  };
  SECTION("an alert names the order, and an operator enters the trade") {
    DeskAndBroker fixture;
    lose_a_fill(fixture);
    REQUIRE(fixture.desk.up());
    CHECK_FALSE(fixture.query_state().complete);
    CHECK(fixture.desk.noted("EXECUTIONS_MISSING") == 1);
    CHECK_FALSE(fixture.desk.order("T1").closed);

    MissedTrade trade{"T1", ExecutionId("E2"), Quantity::whole(40), Price::whole(10), {}, {}, "ada", "the broker's statement"};
    CHECK(enter_missed_trade(trade, fixture.desk));  // refused, because it exceeds the open quantity
    trade.quantity = Quantity::whole(4);
    CHECK_FALSE(enter_missed_trade(trade, fixture.desk));
    CHECK(enter_missed_trade(trade, fixture.desk));  // a duplicate is refused
    CHECK(fixture.desk.noted("TRADE_ENTERED") == 1);
    CHECK(fixture.query_state().complete);
    fixture.check_consistency();
  }
  SECTION("the drop copy recovers the trade") {
    const int copy_port = free_port();
    DeskAndBroker fixture([&](FixSettings& settings) {
      settings.drop_copy = line_to(copy_port, "COPY");
      settings.answer_ms = 5'000;
    });
    TestBroker copy(copy_port, "COPY");
    copy.line.start();
    copy.line.send(lose_a_fill(fixture));
    REQUIRE(fixture.desk.up());
    CHECK(fixture.query_state().complete);
    CHECK(fixture.desk.noted("EXECUTIONS_MISSING") == 0);
    fixture.check_consistency();
    fixture.stop();
  }
  SECTION("a trade capture report recovers the trade, if the broker supports it") {
    DeskAndBroker fixture([](FixSettings& settings) { settings.trade_capture = true; });
    fixture.broker.sends_trade_captures = true;
    lose_a_fill(fixture);
    REQUIRE(fixture.desk.up());
    CHECK(fixture.query_state().complete);
    CHECK(fixture.broker.count_received("AD") == 1);
    fixture.check_consistency();
  }
}

TEST_CASE("A report that is truncated by a disconnection is recovered") {
  DeskAndBroker fixture;
  fixture.begin();
  fixture.place("T1");
  fixture.relay.cut_to_client_after(70);
  fixture.broker.fill("T1", 10, "10");
  REQUIRE(fixture.desk.down());
  REQUIRE(fixture.desk.up());
  CHECK(fixture.desk.order("T1").closed);
  fixture.check_consistency();
}

TEST_CASE("A truncated order is not resent, and is rejected once the broker reports it as unknown") {
  DeskAndBroker fixture;
  fixture.begin();
  fixture.relay.cut_to_broker_after(60);
  const OrderCommanded order = fixture.desk.add("T1", Side::buy, 10);
  CHECK_FALSE(fixture.adapter->place(order));  // not refused, because it may have been sent
  REQUIRE(fixture.desk.down());
  REQUIRE(fixture.desk.up());
  CHECK(fixture.desk.order("T1").closed);
  CHECK(fixture.desk.reports(ExecutionType::rejected, "T1") == 1);
  CHECK(fixture.broker.count_received("D") == 0);
  CHECK_FALSE(fixture.adapter->place(order));  // the account's retry sends nothing
  CHECK(fixture.broker.count_received("D") == 0);
  fixture.check_consistency();
}

TEST_CASE("An order survives a disconnection before its acknowledgement") {
  DeskAndBroker fixture;
  fixture.begin();
  fixture.relay.cut_to_client_after(0);
  REQUIRE_FALSE(fixture.adapter->place(fixture.desk.add("T1", Side::buy, 10)));
  REQUIRE(fixture.desk.down());
  fixture.broker.line.resends = false;
  REQUIRE(fixture.desk.up());
  CHECK(fixture.broker.count_received("D", "T1") == 1);
  CHECK_FALSE(fixture.desk.order("T1").venue_order.empty());
  CHECK_FALSE(fixture.desk.order("T1").closed);
  fixture.broker.fill("T1", 10, "10");
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.order("T1").closed; }));
  fixture.check_consistency();
}

TEST_CASE("An order that was cancelled during a disconnection ends") {
  DeskAndBroker fixture;
  fixture.begin();
  fixture.place("T1");
  fixture.broker.line.resends = false;
  fixture.relay.open = false;
  REQUIRE(fixture.desk.down());
  fixture.broker.send_execution_report("T1", '4', '4');
  fixture.relay.open = true;
  REQUIRE(fixture.desk.up());
  CHECK(fixture.desk.order("T1").closed);
  CHECK(fixture.query_state().complete);
  fixture.check_consistency();
}

TEST_CASE("If an amendment's response is lost, the order's ClOrdID at the broker shows the outcome") {
  DeskAndBroker fixture;
  fixture.begin();
  const OrderCommanded order = fixture.place("T1");
  fixture.broker.line.resends = false;
  OrderChangeCommanded change{order.order, 1, order.batch.product, order.account, Side::buy, order.quantity, OrderType::market,
                              {},          {}};
  bool arrives = true;
  SECTION("the amendment arrived") { fixture.relay.cut_to_client_after(0); }
  SECTION("the amendment did not arrive") {
    arrives = false;
    fixture.relay.cut_to_broker_after(40);
  }
  fixture.adapter->change(change, fixture.desk.order("T1"));
  REQUIRE(fixture.desk.down());
  REQUIRE(fixture.desk.up());
  REQUIRE(fixture.desk.reports_of<OrderChangeReported>().size() == 1);
  CHECK(fixture.desk.reports_of<OrderChangeReported>()[0].changed == arrives);
  fixture.broker.fill("T1", 10, "10");
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.order("T1").closed; }));
  fixture.check_consistency();
}

TEST_CASE("A restarted process receives the missed reports and remembers its sent orders") {
  DeskAndBroker fixture;
  fixture.begin();
  const OrderCommanded order = fixture.place("T1");
  fixture.stop();
  fixture.broker.fill("T1", 4, "10");
  fixture.begin();
  CHECK(fixture.desk.order("T1").filled == Quantity::whole(4));
  CHECK_FALSE(fixture.adapter->place(order));
  fixture.broker.fill("T1", 6, "10");
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.order("T1").closed; }));
  CHECK(fixture.broker.count_received("D", "T1") == 1);
  fixture.check_consistency();
}

TEST_CASE("A report that could not be stored is received again") {
  DeskAndBroker fixture;
  fixture.begin();
  fixture.place("T1");
  REQUIRE(fixture.desk.wait([&] { return !fixture.desk.order("T1").venue_order.empty(); }));
  fixture.desk.refuses = 1;
  fixture.broker.fill("T1", 4, "10");
  fixture.broker.fill("T1", 6, "10");
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.order("T1").closed; }));
  fixture.check_consistency();
}

TEST_CASE("A fill with unexpected fields is booked") {
  DeskAndBroker fixture;
  fixture.begin();
  fixture.place("T1");
  FixMessage fill = fixture.broker.fill("T1", 10, "10", false);
  SECTION("a field of a newer version") { fill.fields.push_back({1057, "Y"}); }
  SECTION("a custom field") { fill.fields.push_back({9999, "x"}); }
  SECTION("a group that is not in the dictionary") {
    for (const FixField& field : std::vector<FixField>{{1907, "2"}, {1903, "A"}, {1903, "B"}}) fill.fields.push_back(field);
  }
  fixture.broker.line.send(fill);
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.order("T1").closed; }));
  fixture.check_consistency();
}

TEST_CASE("Sequence numbers that are too low end the session until an operator sets them") {
  DeskAndBroker fixture;
  fixture.begin();
  fixture.place("T1");
  fixture.relay.open = false;
  REQUIRE(fixture.desk.down());
  SequenceRepair repair{{}, {}, false, "ada", "the broker's desk says so"};
  const FixNumbers broker_numbers = fixture.broker.line.numbers();
  SECTION("outgoing") {
    fixture.broker.line.set_numbers({broker_numbers.in + 500, broker_numbers.out});
    repair.out = broker_numbers.in + 500;
  }
  SECTION("incoming") {
    fixture.broker.line.set_numbers({broker_numbers.in, 1});
    repair.in = 1;
  }
  fixture.relay.open = true;
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.noted("SEQUENCE_NUMBERS") > 0; }));
  CHECK_FALSE(fixture.desk.is_up());
  CHECK(fixture.adapter->repair({1, 1, false, "", "no name"}, fixture.desk));
  fixture.relay.open = false;  // a repair needs a disconnected session
  REQUIRE(fixture.desk.wait([&] { return !fixture.broker.line.logged_on(); }));
  if (repair.in) repair.in = fixture.broker.line.numbers().out;
  const auto refusal = fixture.adapter->repair(repair, fixture.desk);
  CHECK(refusal.value_or("") == "");
  CHECK(fixture.desk.noted("SEQUENCE_REPAIRED") == 1);
  fixture.relay.open = true;
  REQUIRE(fixture.desk.up());
  CHECK(fixture.adapter->repair(repair, fixture.desk));  // refused while logged on
  fixture.broker.fill("T1", 10, "10");
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.order("T1").closed; }));
  fixture.check_consistency();
}

TEST_CASE("A broker that ignores order status requests is usable, but its state is incomplete") {
  DeskAndBroker fixture;
  fixture.broker.responds_to_status_requests = false;
  fixture.begin();
  fixture.place("T1");
  CHECK_FALSE(fixture.query_state().complete);
  fixture.broker.fill("T1", 10, "10");
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.order("T1").closed; }));
  fixture.check_consistency();
}

TEST_CASE("The broker check logs on and queries, without consuming trades that the next session needs") {
  DeskAndBroker fixture;
  fixture.begin();
  fixture.place("T1");
  fixture.stop();
  FixSettings settings = settings_to(fixture.relay.port());
  const auto check = [&] {
    FixAdapter adapter(settings, {{ProductId("SPY"), "SPY US"}}, fixture.directory.path());
    std::string text;
    for (const BrokerCheck& one : adapter.check())
      text += one.what + (one.verdict == BrokerCheck::Verdict::good ? ": good\n" : ": " + one.text + "\n");
    return text;
  };
  CHECK(check() == "session: good\nsession heartbeat: good\nclock: good\norder status: good\npositions: good\n");
  fixture.broker.fill("T1", 10, "10");
  for (const char* time : {"once", "twice"}) {
    const std::string found = check();
    CAPTURE(time, found);
    CHECK(found.find("session: good") == 0);
  }
  fixture.begin();
  CHECK(fixture.desk.order("T1").closed);
  CHECK(fixture.broker.count_received("D") == 1);
  fixture.check_consistency();
  fixture.relay.open = false;
  fixture.stop();
}

TEST_CASE("An accepted order that the FIX broker has forgotten stays open, with an alert") {
  DeskAndBroker fixture;
  fixture.begin();
  fixture.place("T1");
  fixture.broker.forget("T1");
  fixture.query_state();
  CHECK(fixture.desk.noted("ORDER_FORGOTTEN") == 1);
  CHECK_FALSE(fixture.desk.order("T1").closed);
}
