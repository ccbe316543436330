// Tests of a FIX session under broker, network and disk faults. After each fault, no order was sent twice or lost, and both sides
// have the same position.
#include "node/broker/missed_trade.hpp"
#include "tests/lib/fix/desk_and_broker.hpp"

using namespace tally;

TEST_CASE("A fill after the cancel is booked") {
  DeskAndBroker both;
  both.begin();
  const OrderCommanded order = both.place("T1");
  both.adapter->cancel({order.order, order.batch.product, order.account, {}}, both.desk.order("T1"));
  REQUIRE(both.desk.wait([&] { return both.desk.order("T1").closed; }));
  FixMessage late = both.broker.fill("T1", 3, "10", false);
  SECTION("with the order's ClOrdID") {}
  SECTION("with only the cancel's ClOrdID") { late.fields[1].value = both.broker.newest("F").text(11); }
  SECTION("with the broker's known OrderID") { late.fields[1].value = "T1"; }
  both.broker.line.send(late);
  both.settled();
  CHECK(both.desk.order("T1").filled == Quantity::whole(3));
}

TEST_CASE("A fill may arrive before the order's acknowledgement") {
  DeskAndBroker both;
  both.broker.answers_orders = false;
  both.begin();
  both.place("T1");
  both.broker.fill("T1", 4, "10");
  REQUIRE(both.desk.wait([&] { return both.desk.position() == Quantity::whole(4); }));
  both.broker.say("T1", '0', '1');
  both.broker.fill("T1", 6, "10");
  REQUIRE(both.desk.wait([&] { return both.desk.order("T1").closed; }));
  both.settled();
}

TEST_CASE("A fill that is reported twice, also on the drop copy, is booked once") {
  const int copy_port = free_port();
  DeskAndBroker both([&](FixSettings& settings) { settings.drop_copy = line_to(copy_port, "COPY"); });
  TestBroker copy(copy_port, "COPY");
  copy.line.start();
  both.begin();
  REQUIRE(both.desk.wait([&] { return copy.line.logged_on(); }));
  both.place("T1");
  const FixMessage fill = both.broker.fill("T1", 4, "10");
  both.broker.line.send(fill);
  FixMessage again = fill;
  again.fields.push_back({97, "Y"});
  both.broker.line.send(again);
  copy.line.send(fill);
  both.broker.fill("T1", 6, "10");
  REQUIRE(both.desk.wait([&] { return both.desk.order("T1").closed; }));
  both.settled();
  CHECK(both.desk.executions({}).size() == 2);
  both.stop();
}

TEST_CASE("Trades during a disconnection are resent after the reconnect") {
  DeskAndBroker both;
  both.begin();
  both.place("T1");
  both.relay.open = false;
  REQUIRE(both.desk.down());
  const OrderCommanded refused = both.desk.add("T2", Side::buy, 1);
  CHECK(both.adapter->place(refused));
  both.broker.fill("T1", 4, "10");
  both.broker.fill("T1", 6, "10");
  both.relay.open = true;
  REQUIRE(both.desk.up());
  CHECK(both.desk.order("T1").closed);  // recovered before new orders are accepted
  CHECK(both.ask().complete);
  CHECK(both.broker.came("D", "T2") == 0);  // the refused order is not sent after the reconnect
  CHECK(both.adapter->place(refused));      // a refusal is final
  ExecutionReported rejection;              // the report that the real desk emits for a refusal
  rejection.order = refused.order;
  rejection.type = ExecutionType::rejected;
  both.desk.say({Message(rejection)});
  both.settled();
}

TEST_CASE("If the broker sends a gap fill instead of resending a trade") {
  const auto lose_a_fill = [](DeskAndBroker& both) {
    both.begin();
    both.place("T1");
    both.broker.line.resends = false;
    both.relay.open = false;
    REQUIRE(both.desk.down());
    FixMessage missed = both.broker.fill("T1", 4, "10");
    both.relay.open = true;
    return missed;
  };
  SECTION("an alert names the order, and an operator enters the trade") {
    DeskAndBroker both;
    lose_a_fill(both);
    REQUIRE(both.desk.up());
    CHECK_FALSE(both.ask().complete);
    CHECK(both.desk.noted("EXECUTIONS_MISSING") == 1);
    CHECK_FALSE(both.desk.order("T1").closed);

    MissedTrade trade{"T1", ExecutionId("E2"), Quantity::whole(40), Price::whole(10), {}, {}, "ada", "the broker's statement"};
    CHECK(enter_missed_trade(trade, both.desk));  // refused, because it exceeds the open quantity
    trade.quantity = Quantity::whole(4);
    CHECK_FALSE(enter_missed_trade(trade, both.desk));
    CHECK(enter_missed_trade(trade, both.desk));  // a duplicate is refused
    CHECK(both.desk.noted("TRADE_ENTERED") == 1);
    CHECK(both.ask().complete);
    both.settled();
  }
  SECTION("the drop copy recovers the trade") {
    const int copy_port = free_port();
    DeskAndBroker both([&](FixSettings& settings) {
      settings.drop_copy = line_to(copy_port, "COPY");
      settings.answer_ms = 5'000;
    });
    TestBroker copy(copy_port, "COPY");
    copy.line.start();
    copy.line.send(lose_a_fill(both));
    REQUIRE(both.desk.up());
    CHECK(both.ask().complete);
    CHECK(both.desk.noted("EXECUTIONS_MISSING") == 0);
    both.settled();
    both.stop();
  }
  SECTION("a trade capture report recovers the trade, if the broker supports it") {
    DeskAndBroker both([](FixSettings& settings) { settings.trade_capture = true; });
    both.broker.tells_trades = true;
    lose_a_fill(both);
    REQUIRE(both.desk.up());
    CHECK(both.ask().complete);
    CHECK(both.broker.came("AD") == 1);
    both.settled();
  }
}

TEST_CASE("A report that is truncated by a disconnection is recovered") {
  DeskAndBroker both;
  both.begin();
  both.place("T1");
  both.relay.cut_to_client_after(70);
  both.broker.fill("T1", 10, "10");
  REQUIRE(both.desk.down());
  REQUIRE(both.desk.up());
  CHECK(both.desk.order("T1").closed);
  both.settled();
}

TEST_CASE("A truncated order is not resent, and is rejected once the broker reports it as unknown") {
  DeskAndBroker both;
  both.begin();
  both.relay.cut_to_broker_after(60);
  const OrderCommanded order = both.desk.add("T1", Side::buy, 10);
  CHECK_FALSE(both.adapter->place(order));  // not refused, because it may have been sent
  REQUIRE(both.desk.down());
  REQUIRE(both.desk.up());
  CHECK(both.desk.order("T1").closed);
  CHECK(both.desk.reports(ExecutionType::rejected, "T1") == 1);
  CHECK(both.broker.came("D") == 0);
  CHECK_FALSE(both.adapter->place(order));  // the account's retry sends nothing
  CHECK(both.broker.came("D") == 0);
  both.settled();
}

TEST_CASE("An order survives a disconnection before its acknowledgement") {
  DeskAndBroker both;
  both.begin();
  both.relay.cut_to_client_after(0);
  REQUIRE_FALSE(both.adapter->place(both.desk.add("T1", Side::buy, 10)));
  REQUIRE(both.desk.down());
  both.broker.line.resends = false;
  REQUIRE(both.desk.up());
  CHECK(both.broker.came("D", "T1") == 1);
  CHECK_FALSE(both.desk.order("T1").venue_order.empty());
  CHECK_FALSE(both.desk.order("T1").closed);
  both.broker.fill("T1", 10, "10");
  REQUIRE(both.desk.wait([&] { return both.desk.order("T1").closed; }));
  both.settled();
}

TEST_CASE("An order that was cancelled during a disconnection ends") {
  DeskAndBroker both;
  both.begin();
  both.place("T1");
  both.broker.line.resends = false;
  both.relay.open = false;
  REQUIRE(both.desk.down());
  both.broker.say("T1", '4', '4');
  both.relay.open = true;
  REQUIRE(both.desk.up());
  CHECK(both.desk.order("T1").closed);
  CHECK(both.ask().complete);
  both.settled();
}

TEST_CASE("If an amendment's response is lost, the order's ClOrdID at the broker shows the outcome") {
  DeskAndBroker both;
  both.begin();
  const OrderCommanded order = both.place("T1");
  both.broker.line.resends = false;
  OrderChangeCommanded change{order.order, 1, order.batch.product, order.account, Side::buy, order.quantity, OrderType::market,
                              {},          {}};
  bool arrives = true;
  SECTION("the amendment arrived") { both.relay.cut_to_client_after(0); }
  SECTION("the amendment did not arrive") {
    arrives = false;
    both.relay.cut_to_broker_after(40);
  }
  both.adapter->change(change, both.desk.order("T1"));
  REQUIRE(both.desk.down());
  REQUIRE(both.desk.up());
  REQUIRE(both.desk.said<OrderChangeReported>().size() == 1);
  CHECK(both.desk.said<OrderChangeReported>()[0].changed == arrives);
  both.broker.fill("T1", 10, "10");
  REQUIRE(both.desk.wait([&] { return both.desk.order("T1").closed; }));
  both.settled();
}

TEST_CASE("A restarted process receives the missed reports and remembers its sent orders") {
  DeskAndBroker both;
  both.begin();
  const OrderCommanded order = both.place("T1");
  both.stop();
  both.broker.fill("T1", 4, "10");
  both.begin();
  CHECK(both.desk.order("T1").filled == Quantity::whole(4));
  CHECK_FALSE(both.adapter->place(order));
  both.broker.fill("T1", 6, "10");
  REQUIRE(both.desk.wait([&] { return both.desk.order("T1").closed; }));
  CHECK(both.broker.came("D", "T1") == 1);
  both.settled();
}

TEST_CASE("A report that could not be stored is received again") {
  DeskAndBroker both;
  both.begin();
  both.place("T1");
  REQUIRE(both.desk.wait([&] { return !both.desk.order("T1").venue_order.empty(); }));
  both.desk.refuses = 1;
  both.broker.fill("T1", 4, "10");
  both.broker.fill("T1", 6, "10");
  REQUIRE(both.desk.wait([&] { return both.desk.order("T1").closed; }));
  both.settled();
}

TEST_CASE("A fill with unexpected fields is booked") {
  DeskAndBroker both;
  both.begin();
  both.place("T1");
  FixMessage fill = both.broker.fill("T1", 10, "10", false);
  SECTION("a field of a newer version") { fill.fields.push_back({1057, "Y"}); }
  SECTION("a custom field") { fill.fields.push_back({9999, "x"}); }
  SECTION("a group that is not in the dictionary") {
    for (const FixField& field : std::vector<FixField>{{1907, "2"}, {1903, "A"}, {1903, "B"}}) fill.fields.push_back(field);
  }
  both.broker.line.send(fill);
  REQUIRE(both.desk.wait([&] { return both.desk.order("T1").closed; }));
  both.settled();
}

TEST_CASE("Sequence numbers that are too low end the session until an operator sets them") {
  DeskAndBroker both;
  both.begin();
  both.place("T1");
  both.relay.open = false;
  REQUIRE(both.desk.down());
  SequenceRepair repair{{}, {}, false, "ada", "the broker's desk says so"};
  const FixNumbers theirs = both.broker.line.numbers();
  SECTION("outgoing") {
    both.broker.line.set_numbers({theirs.in + 500, theirs.out});
    repair.out = theirs.in + 500;
  }
  SECTION("incoming") {
    both.broker.line.set_numbers({theirs.in, 1});
    repair.in = 1;
  }
  both.relay.open = true;
  REQUIRE(both.desk.wait([&] { return both.desk.noted("SEQUENCE_NUMBERS") > 0; }));
  CHECK_FALSE(both.desk.is_up());
  CHECK(both.adapter->repair({1, 1, false, "", "no name"}, both.desk));
  both.relay.open = false;  // a repair needs a disconnected session
  REQUIRE(both.desk.wait([&] { return !both.broker.line.logged_on(); }));
  if (repair.in) repair.in = both.broker.line.numbers().out;
  const auto refusal = both.adapter->repair(repair, both.desk);
  CHECK(refusal.value_or("") == "");
  CHECK(both.desk.noted("SEQUENCE_REPAIRED") == 1);
  both.relay.open = true;
  REQUIRE(both.desk.up());
  CHECK(both.adapter->repair(repair, both.desk));  // refused while logged on
  both.broker.fill("T1", 10, "10");
  REQUIRE(both.desk.wait([&] { return both.desk.order("T1").closed; }));
  both.settled();
}

TEST_CASE("A broker that ignores order status requests is usable, but its state is incomplete") {
  DeskAndBroker both;
  both.broker.answers_statuses = false;
  both.begin();
  both.place("T1");
  CHECK_FALSE(both.ask().complete);
  both.broker.fill("T1", 10, "10");
  REQUIRE(both.desk.wait([&] { return both.desk.order("T1").closed; }));
  both.settled();
}

TEST_CASE("The broker check logs on and queries, without consuming trades that the next session needs") {
  DeskAndBroker both;
  both.begin();
  both.place("T1");
  both.stop();
  FixSettings settings = settings_to(both.relay.port());
  const auto check = [&] {
    FixAdapter adapter(settings, {{ProductId("SPY"), "SPY US"}}, both.directory.path());
    std::string text;
    for (const BrokerCheck& one : adapter.check())
      text += one.what + (one.verdict == BrokerCheck::Verdict::good ? ": good\n" : ": " + one.text + "\n");
    return text;
  };
  CHECK(check() == "session: good\nsession heartbeat: good\nclock: good\norder status: good\npositions: good\n");
  both.broker.fill("T1", 10, "10");
  for (const char* time : {"once", "twice"}) {
    const std::string found = check();
    CAPTURE(time, found);
    CHECK(found.find("session: good") == 0);
  }
  both.begin();
  CHECK(both.desk.order("T1").closed);
  CHECK(both.broker.came("D") == 1);
  both.settled();
  both.relay.open = false;
  both.stop();
}

TEST_CASE("An accepted order that the FIX broker has forgotten stays open, with an alert") {
  DeskAndBroker both;
  both.begin();
  both.place("T1");
  both.broker.forget("T1");
  both.ask();
  CHECK(both.desk.noted("ORDER_FORGOTTEN") == 1);
  CHECK_FALSE(both.desk.order("T1").closed);
}
