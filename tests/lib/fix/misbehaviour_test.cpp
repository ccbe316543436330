// What brokers, wires and disks do to a session. After each: no order left twice, none is forgotten, and both sides hold the
// same.
#include "node/broker/missed_trade.hpp"
#include "tests/lib/fix/desk_and_broker.hpp"

using namespace tally;

TEST_CASE("A fill after the cancel is a fill") {
  DeskAndBroker both;
  both.begin();
  const OrderCommanded order = both.place("T1");
  both.adapter->cancel({order.order, order.batch.product, order.account, {}}, both.desk.order("T1"));
  REQUIRE(both.desk.wait([&] { return both.desk.order("T1").closed; }));
  FixMessage late = both.broker.fill("T1", 3, "10", false);
  SECTION("under the order's name") {}
  SECTION("under the cancel's name alone") { late.fields[1].value = both.broker.newest("F").text(11); }
  SECTION("under the broker's own name alone, while the order is known by it") { late.fields[1].value = "T1"; }
  both.broker.line.send(late);
  both.settled();
  CHECK(both.desk.order("T1").filled == Quantity::whole(3));
}

TEST_CASE("A fill comes before the answer to its order") {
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

TEST_CASE("A fill that is told twice, by the drop copy, too, is one fill") {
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

TEST_CASE("What was traded while the wire was cut is told again") {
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
  CHECK(both.desk.order("T1").closed);  // before orders are taken again
  CHECK(both.ask().complete);
  CHECK(both.broker.came("D", "T2") == 0);  // and it is not sent now
  CHECK(both.adapter->place(refused));      // no is no
  ExecutionReported rejection;              // as the desk says it of a refusal
  rejection.order = refused.order;
  rejection.type = ExecutionType::rejected;
  both.desk.say({Message(rejection)});
  both.settled();
}

TEST_CASE("A broker that fills the gap instead of telling trades again") {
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
  SECTION("leaves it to a person, and says which order") {
    DeskAndBroker both;
    lose_a_fill(both);
    REQUIRE(both.desk.up());
    CHECK_FALSE(both.ask().complete);
    CHECK(both.desk.noted("EXECUTIONS_MISSING") == 1);
    CHECK_FALSE(both.desk.order("T1").closed);

    MissedTrade trade{"T1", ExecutionId("E2"), Quantity::whole(40), Price::whole(10), {}, {}, "ada", "the broker's statement"};
    CHECK(enter_missed_trade(trade, both.desk));  // more than is open
    trade.quantity = Quantity::whole(4);
    CHECK_FALSE(enter_missed_trade(trade, both.desk));
    CHECK(enter_missed_trade(trade, both.desk));  // once
    CHECK(both.desk.noted("TRADE_ENTERED") == 1);
    CHECK(both.ask().complete);
    both.settled();
  }
  SECTION("is healed by its drop copy") {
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
  SECTION("is healed by a trade capture, where it has that") {
    DeskAndBroker both([](FixSettings& settings) { settings.trade_capture = true; });
    both.broker.tells_trades = true;
    lose_a_fill(both);
    REQUIRE(both.desk.up());
    CHECK(both.ask().complete);
    CHECK(both.broker.came("AD") == 1);
    both.settled();
  }
}

TEST_CASE("A report is cut in the middle") {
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

TEST_CASE("An order is cut in the middle: it never arrived, is not sent again, and is rejected once the broker says so") {
  DeskAndBroker both;
  both.begin();
  both.relay.cut_to_broker_after(60);
  const OrderCommanded order = both.desk.add("T1", Side::buy, 10);
  CHECK_FALSE(both.adapter->place(order));  // it may have left
  REQUIRE(both.desk.down());
  REQUIRE(both.desk.up());
  CHECK(both.desk.order("T1").closed);
  CHECK(both.desk.reports(ExecutionType::rejected, "T1") == 1);
  CHECK(both.broker.came("D") == 0);
  CHECK_FALSE(both.adapter->place(order));  // told again by the account: still once
  CHECK(both.broker.came("D") == 0);
  both.settled();
}

TEST_CASE("The wire is cut between an order and its answer") {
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

TEST_CASE("An order that was cancelled behind a lost connection ends") {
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

TEST_CASE("The answer to a change is lost: the order's name at the broker tells") {
  DeskAndBroker both;
  both.begin();
  const OrderCommanded order = both.place("T1");
  both.broker.line.resends = false;
  OrderChangeCommanded change{order.order, 1, order.batch.product, order.account, Side::buy, order.quantity, OrderType::market,
                              {},          {}};
  bool arrives = true;
  SECTION("it arrived") { both.relay.cut_to_client_after(0); }
  SECTION("it did not") {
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

TEST_CASE("The process ends and begins again: what it missed is told, and what it sent is known") {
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

TEST_CASE("A report that could not be kept comes again") {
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

TEST_CASE("A fill among fields that nobody expects is a fill") {
  DeskAndBroker both;
  both.begin();
  both.place("T1");
  FixMessage fill = both.broker.fill("T1", 10, "10", false);
  SECTION("a field of a newer version") { fill.fields.push_back({1057, "Y"}); }
  SECTION("the broker's own") { fill.fields.push_back({9999, "x"}); }
  SECTION("a group that is not described") {
    for (const FixField& field : std::vector<FixField>{{1907, "2"}, {1903, "A"}, {1903, "B"}}) fill.fields.push_back(field);
  }
  both.broker.line.send(fill);
  REQUIRE(both.desk.wait([&] { return both.desk.order("T1").closed; }));
  both.settled();
}

TEST_CASE("Numbers that are too low end the session until an operator sets them") {
  DeskAndBroker both;
  both.begin();
  both.place("T1");
  both.relay.open = false;
  REQUIRE(both.desk.down());
  SequenceRepair repair{{}, {}, false, "ada", "the broker's desk says so"};
  const FixNumbers theirs = both.broker.line.numbers();
  SECTION("ours, for the broker") {
    both.broker.line.set_numbers({theirs.in + 500, theirs.out});
    repair.out = theirs.in + 500;
  }
  SECTION("the broker's, for us") {
    both.broker.line.set_numbers({theirs.in, 1});
    repair.in = 1;
  }
  both.relay.open = true;
  REQUIRE(both.desk.wait([&] { return both.desk.noted("SEQUENCE_NUMBERS") > 0; }));
  CHECK_FALSE(both.desk.is_up());
  CHECK(both.adapter->repair({1, 1, false, "", "no name"}, both.desk));
  both.relay.open = false;  // it is repaired while nobody is connected
  REQUIRE(both.desk.wait([&] { return !both.broker.line.logged_on(); }));
  if (repair.in) repair.in = both.broker.line.numbers().out;
  const auto refusal = both.adapter->repair(repair, both.desk);
  CHECK(refusal.value_or("") == "");
  CHECK(both.desk.noted("SEQUENCE_REPAIRED") == 1);
  both.relay.open = true;
  REQUIRE(both.desk.up());
  CHECK(both.adapter->repair(repair, both.desk));  // not while it is logged on
  both.broker.fill("T1", 10, "10");
  REQUIRE(both.desk.wait([&] { return both.desk.order("T1").closed; }));
  both.settled();
}

TEST_CASE("A broker that answers no question about orders is worked with, and its state is not complete") {
  DeskAndBroker both;
  both.broker.answers_statuses = false;
  both.begin();
  both.place("T1");
  CHECK_FALSE(both.ask().complete);
  both.broker.fill("T1", 10, "10");
  REQUIRE(both.desk.wait([&] { return both.desk.order("T1").closed; }));
  both.settled();
}

TEST_CASE("The check logs on, asks, and takes no trade from those who come after it") {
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
