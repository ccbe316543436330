// Tests of the broker desk, the part of a broker process that tracks orders between the account and the adapter. Its guarantees
// must hold whatever those two do. node.say() delivers a report from the adapter.
#include "files/yaml_section.hpp"
#include "node/core/failure.hpp"
#include "tests/node/broker/in_process_desk.hpp"

using namespace tally;

TEST_CASE("An order is placed once, and a duplicate gets the order's status") {
  const auto desk = InProcessDesk::open();
  desk->adapter.on_place = [&](const OrderCommanded& order) {
    const std::string id(order.order.text());
    desk->node.say({trade_of(id.c_str(), "t-1", "1")});  // the fill arrives before the acknowledgement
    desk->node.say({execution_report_for(id.c_str(), ExecutionType::accepted)});
    return std::nullopt;
  };
  REQUIRE(desk->submit_request(order_of("o-1", "3")).accepted);
  const std::size_t reports_before = desk->all<ExecutionReported>().size();
  REQUIRE(desk->submit_request(order_of("o-1", "3")).accepted);
  CHECK(desk->adapter.placed.size() == 1);
  const auto reports = desk->all<ExecutionReported>();
  REQUIRE(reports.size() == reports_before + 2);
  CHECK(reports[reports_before].type == ExecutionType::accepted);
  CHECK(reports[reports_before + 1].execution.text() == "t-1");
  CHECK(desk->node.find("o-1")->filled.text() == "1");  // counted once
}

TEST_CASE("A trade counts once, however often it comes, and quantities that the adapter leaves out are filled in") {
  const auto desk = InProcessDesk::open();
  desk->submit_request(order_of("o-1", "3"));
  for (int times = 0; times < 3; ++times) desk->node.say({trade_of("o-1", "t-1", "1")});
  desk->node.say({trade_of("o-1", "t-2", "2"), trade_of("o-1", "t-2", "2")});
  const auto trades = desk->all<ExecutionReported>();
  REQUIRE(trades.size() == 2);
  CHECK(trades[0].cumulative_quantity.text() == "1");
  CHECK(trades[0].leaves_quantity.text() == "2");
  CHECK(trades[0].product.text() == "SPY");
  CHECK(trades[0].account.text() == "demo");
  CHECK(trades[0].at != Time{});
  CHECK(trades[1].cumulative_quantity.text() == "3");
  CHECK(desk->node.positions().front().quantity.text() == "3");
  CHECK(desk->node.find("o-1")->closed);
}

TEST_CASE("A fill after the cancel is booked, and the cancel of a closed order does not reach the broker") {
  const auto desk = InProcessDesk::open();
  desk->submit_request(order_of("o-1", "3"));
  desk->submit_request(cancel_of("o-1"));
  REQUIRE(desk->adapter.cancelled.size() == 1);
  desk->node.say({execution_report_for("o-1", ExecutionType::canceled)});
  desk->node.say({trade_of("o-1", "t-1", "1")});
  CHECK(desk->node.find("o-1")->filled.text() == "1");
  CHECK(desk->node.open_orders().empty());
  desk->submit_request(cancel_of("o-1"));
  CHECK(desk->adapter.cancelled.size() == 1);
  CHECK(desk->all<ExecutionReported>().back().type == ExecutionType::canceled);
  desk->submit_request(cancel_of("unheard-of"));
  CHECK(desk->all<ExecutionReported>().back().type == ExecutionType::cancel_rejected);
}

TEST_CASE("An order that the adapter definitely did not send is rejected with the adapter's message") {
  const auto desk = InProcessDesk::open();
  desk->adapter.on_place = [](const OrderCommanded&) { return std::optional<std::string>("the price has too many digits"); };
  REQUIRE(desk->submit_request(order_of("o-1")).accepted);
  CHECK(desk->all<ExecutionReported>().back().type == ExecutionType::rejected);
  CHECK(desk->all<ExecutionReported>().back().text == "the price has too many digits");
  CHECK(desk->node.open_orders().empty());
}

TEST_CASE("An order is refused after its deadline, or if it was created for another broker process") {
  const std::pair<Placement, const char*> cases[] = {{Placement{"o-1", Time{1}, ""}, "DEADLINE_PASSED"},
                                                     {Placement{"o-1", Time{INT64_MAX}, "other"}, "OTHER_SENDER"}};
  for (const auto& [placement, code] : cases) {
    const auto desk = InProcessDesk::open();
    REQUIRE(desk->submit_request(PlacementDecided{ClientOrderId("o-1"), 1, placement, AccountId("demo")}).accepted);
    const Outcome refused = desk->submit_request(order_of("o-1"));
    CHECK_FALSE(refused.accepted);
    CHECK_THAT(refused.refusal, ContainsSubstring(code));
    CHECK(desk->adapter.placed.empty());
  }
}

TEST_CASE("An adapter exception affects only its order, and raises an alert") {
  const auto desk = InProcessDesk::open();
  desk->adapter.on_place = [](const OrderCommanded& order) -> std::optional<std::string> {
    if (order.order.text() == "o-1") throw std::runtime_error("a defect");
    return std::nullopt;
  };
  CHECK(desk->submit_request(order_of("o-1")).accepted);  // the order may have been sent
  CHECK(desk->submit_request(order_of("o-2")).accepted);
  CHECK(desk->node.open_orders().size() == 2);
  CHECK(desk->all<AlertTriggered>().back().rule.text() == "ADAPTER_FAILED");
}

TEST_CASE("While the broker is disconnected, orders are refused as definitely not sent") {
  const auto desk = InProcessDesk::open();
  desk->submit_request(order_of("o-1"));
  desk->node.connected(false, "the line is cut");
  const Outcome refused = desk->submit_request(order_of("o-2"));
  CHECK_FALSE(refused.accepted);
  CHECK(refused.refusal == "NOT_CONNECTED: the line is cut");
  CHECK(desk->adapter.placed.size() == 1);
  CHECK(desk->submit_request(cancel_of("o-1")).accepted);  // the adapter may have another channel for cancels and queries
  CHECK(desk->submit_request(VenueStateRequested{1, "start", AccountId("demo"), {}}).accepted);
  CHECK(desk->adapter.cancelled.size() == 1);
  CHECK(desk->adapter.state_requests.size() == 1);
  desk->node.connected(true, "");
  CHECK(desk->submit_request(order_of("o-3")).accepted);
}

TEST_CASE("A dry run refuses and reports every new order, but still cancels earlier ones") {
  const auto journal = std::make_shared<MemoryJournal>();
  InProcessDesk::open(journal)->submit_request(order_of("o-1"));
  InProcessDesk desk(journal);
  desk.node.connected(true, "");
  const Outcome refused = desk.submit_request(order_of("o-2"));
  CHECK_FALSE(refused.accepted);
  CHECK(refused.refusal.starts_with("DRY_RUN"));
  CHECK(desk.adapter.placed.empty());
  const AlertTriggered note = desk.all<AlertTriggered>().back();
  CHECK(note.rule.text() == "DRY_RUN");
  CHECK(note.text == "NEW o-2");
  CHECK(desk.submit_request(cancel_of("o-1")).accepted);
  CHECK(desk.adapter.cancelled.size() == 1);
}

TEST_CASE("Going live needs a named operator, is journaled, and survives a restart") {
  const auto journal = std::make_shared<MemoryJournal>();
  {
    InProcessDesk desk(journal);
    CHECK_THROWS_AS(desk.node.go_live("", ""), Denied);
    CHECK_THROWS_AS(desk.node.go_live("ada", ""), BadRequest);
    desk.node.connected(true, "");
    CHECK_FALSE(desk.submit_request(order_of("o-1")).accepted);
    desk.node.go_live("ada", "all was checked");
    CHECK(desk.submit_request(order_of("o-2")).accepted);
  }
  InProcessDesk restarted(journal);
  restarted.node.go_live("", "");
  restarted.node.connected(true, "");
  CHECK(restarted.submit_request(order_of("o-3")).accepted);
}

TEST_CASE("After a restart, the desk knows its orders, client ids, trades and positions, and resends nothing") {
  const auto journal = std::make_shared<MemoryJournal>();
  {
    const auto desk = InProcessDesk::open(journal);
    desk->submit_request(order_of("o-1", "3"));
    desk->node.name(ClientOrderId("o-1"), "o-1/replaced once");
    CHECK(desk->all<AlertTriggered>().back().rule == desk_note::order_named);
    desk->node.say({TradeReported{{}, trade_of("o-1", "t-1", "1"), Quantity::parse("0.001"), {}, {}}});
  }
  const auto desk = InProcessDesk::open(journal);
  const auto order = desk->node.find("o-1/replaced once");
  REQUIRE(order);
  CHECK(order->command.order.text() == "o-1");
  CHECK(order->filled.text() == "1");
  CHECK(order->names == std::vector<std::string>{"o-1/replaced once"});
  CHECK(desk->node.positions().front().quantity.text() == "0.999");
  CHECK(desk->node.executions({}).size() == 1);
  desk->node.say({trade_of("o-1", "t-1", "1")});
  CHECK(desk->node.executions({}).size() == 1);
  desk->submit_request(order_of("o-1", "3"));
  CHECK(desk->adapter.placed.empty());
}

TEST_CASE("An order that a crash removed from the journal is recovered from the request log, and not resent") {
  const auto journal = std::make_shared<MemoryJournal>();
  InProcessDesk::open(journal)->submit_request(order_of("o-1"));
  OrderCommanded lost = order_of("o-2"), old = order_of("o-0"), known = order_of("o-1");
  lost.commanded_at = known.commanded_at = wall_clock();
  old.commanded_at = wall_clock() + -3'600 * ns_per_s;  // refused long before the crash
  InProcessDesk desk(journal, {old, known, lost});
  REQUIRE(desk.node.open_orders().size() == 2);
  CHECK(desk.node.find("o-2"));
  CHECK(desk.adapter.placed.empty());
}

TEST_CASE("A retried amendment gets its response again, and amending a closed order changes nothing") {
  const auto desk = InProcessDesk::open();
  OrderCommanded order = order_of("o-1", "3");
  order.type = OrderType::limit;
  order.limit = Price::whole(470);
  desk->submit_request(order);
  OrderChangeCommanded change;
  change.order = order.order;
  change.account = order.account;
  change.type = OrderType::market;
  desk->submit_request(change);
  REQUIRE(desk->adapter.changed.size() == 1);
  CHECK(desk->adapter.changed[0].second.command.type == OrderType::limit);  // the order before the amendment
  CHECK(desk->adapter.changed[0].second.changes == 1);
  OrderChangeReported done;
  done.order = order.order;
  done.changed = true;
  desk->node.say({done});
  CHECK(desk->node.find("o-1")->command.type == OrderType::market);
  desk->submit_request(change);
  CHECK(desk->adapter.changed.size() == 1);
  CHECK(desk->all<OrderChangeReported>().back().changed);
  desk->node.say({execution_report_for("o-1", ExecutionType::expired)});
  change.number = 2;
  desk->submit_request(change);
  CHECK(desk->adapter.changed.size() == 1);
  CHECK_FALSE(desk->all<OrderChangeReported>().back().changed);
}

TEST_CASE("A bust restores the position once, and a duplicate of the busted trade is ignored") {
  const auto desk = InProcessDesk::open();
  desk->submit_request(order_of("o-1", "3"));
  desk->node.say({trade_of("o-1", "t-1", "1"), trade_of("o-1", "t-2", "2")});
  TradeRevisionReported bust;
  bust.order = ClientOrderId("o-1");
  bust.execution = ExecutionId("t-2");
  bust.revision = ExecutionId("b-1");
  desk->node.say({bust});
  desk->node.say({bust});
  desk->node.say({trade_of("o-1", "t-2", "2")});
  CHECK(desk->node.positions().front().quantity.text() == "1");
  CHECK(desk->all<TradeRevisionReported>().size() == 1);
  CHECK(desk->node.executions({}).size() == 1);
}

TEST_CASE("An open order that is missing from a complete broker report is closed, unless it may still be in flight") {
  const auto desk = InProcessDesk::open();
  OrderCommanded old = order_of("old"), fresh = order_of("fresh"), there = order_of("there");
  old.commanded_at = there.commanded_at = wall_clock() + -60 * ns_per_s;
  fresh.commanded_at = wall_clock();
  for (const OrderCommanded& order : {old, fresh, there}) desk->submit_request(order);
  VenueStateReported state;
  state.open_orders = {execution_report_for("there", ExecutionType::status)};
  desk->node.say({state});
  CHECK(desk->node.open_orders().size() == 3);  // the report was incomplete
  state.complete = true;
  desk->node.say({state});
  CHECK(desk->node.open_orders().size() == 2);
  CHECK(desk->node.find("old")->closed);
}

TEST_CASE("A desk's journal belongs to one account and one venue") {
  const auto journal = std::make_shared<MemoryJournal>();
  { const InProcessDesk first{journal}; }
  ScriptedBrokerAdapter adapter;
  CHECK_THROWS_AS(BrokerNode({VenueId("paper"), AccountId("other"), {}, {}, {}, {}}, journal, adapter), ProfileError);
  CHECK_THROWS_AS(BrokerNode({VenueId("other"), AccountId("demo"), {}, {}, {}, {}}, journal, adapter), ProfileError);
}

TEST_CASE("An adapter can submit only broker reports") {
  const auto desk = InProcessDesk::open();
  DepositFunds gift;
  gift.amount = Money::whole(1);
  desk->node.say({gift});
  CHECK(desk->all<DepositFunds>().empty());
  CHECK(desk->all<AlertTriggered>().back().rule.text() == "ADAPTER_FAILED");
}

TEST_CASE("On a full disk, exits and cancels are sent, but entries are refused") {
  const auto desk = InProcessDesk::open();
  const auto submit_order = [&](const char* id, const char* quantity, Side side) {
    OrderCommanded order = order_of(id, quantity);
    order.side = side;
    return desk->submit_request(order);
  };
  submit_order("o-1", "3", Side::buy);
  submit_order("o-2", "1", Side::buy);
  desk->node.say({trade_of("o-1", "t-1", "3")});
  desk->disk_is_full = true;
  CHECK(submit_order("o-3", "1", Side::buy).refusal.starts_with("DISK_RESERVE"));
  CHECK(submit_order("o-4", "4", Side::sell).refusal.starts_with("DISK_RESERVE"));  // it would open a short
  CHECK(submit_order("o-5", "2", Side::sell).accepted);
  CHECK(submit_order("o-6", "2", Side::sell).refusal.starts_with("DISK_RESERVE"));  // only one share is left to sell
  CHECK(submit_order("o-7", "1", Side::sell).accepted);
  CHECK(desk->submit_request(cancel_of("o-2")).accepted);
  CHECK(desk->adapter.cancelled.size() == 1);

  VenueStateReported state;  // a position from before the desk's journal began
  state.complete = true;
  state.positions = {{ProductId("SPY"), Quantity::whole(-5)}};
  desk->node.say({state});
  CHECK(submit_order("o-8", "4", Side::buy).accepted);
}

TEST_CASE("A duplicate trade with another quantity or price is forwarded once, and changes no position") {
  const auto desk = InProcessDesk::open();
  desk->submit_request(order_of("o-1", "3"));
  const ExecutionReported first = trade_of("o-1", "t-1", "1");
  ExecutionReported duplicate = first;
  SECTION("another price") { duplicate.last_price = Price::whole(500); }
  SECTION("another quantity") { duplicate.last_quantity = Quantity::whole(2); }
  desk->node.say({first});
  for (int times = 0; times < 3; ++times) desk->node.say({duplicate, first});
  CHECK(desk->all<ExecutionReported>().size() == 2);
  CHECK(desk->node.positions().front().quantity.text() == "1");
  CHECK(desk->node.executions({}).size() == 1);
  const InProcessDesk later(desk->journal);
  CHECK(later.node.find("o-1")->filled.text() == "1");
}

TEST_CASE("Reports without an id are deduplicated by their timestamps") {
  const auto desk = InProcessDesk::open();
  ExecutionReported trade = trade_of("by-hand", "", "1");
  trade.product = ProductId("SPY");
  VenueFactReported fact;
  fact.product = ProductId("SPY");
  fact.quantity = Quantity::whole(1);
  const Time start = wall_clock() + -60 * ns_per_s;
  for (const std::int64_t seconds : {1, 1, 2}) {
    trade.at = fact.at = start + seconds * ns_per_s;
    desk->node.say({trade, fact});
  }
  CHECK(desk->all<ExecutionReported>().size() == 2);
  CHECK(desk->all<VenueFactReported>().size() == 2);
  CHECK(desk->node.positions().front().quantity.text() == "4");
}

TEST_CASE("A desk resends only reports that accounts can still deduplicate, and remembers a trade as long as its order") {
  BrokerRecord record;
  const Time start{1'704'153'600 * ns_per_s};
  VenueFactReported fact;
  fact.execution = ExecutionId("f-1");
  record.apply(Message(fact), start);
  CHECK(record.supplementary_reports({}, start + 6 * ns_per_day).size() == 1);
  CHECK(record.supplementary_reports({}, start + 6 * ns_per_day + 1).empty());

  record.apply(Message(order_of("o-1", "3")), start);
  ExecutionReported known_trade = trade_of("o-1", "t-1", "1"), new_trade = trade_of("o-1", "t-2", "1");
  known_trade.at = new_trade.at = start;
  record.apply(Message(known_trade), start);
  const Time later = start + 30 * ns_per_day;
  record.apply(Message(execution_report_for("o-1", ExecutionType::status)), later);
  CHECK_FALSE(record.is_new_report(Message(known_trade)));
  CHECK(record.is_new_report(Message(new_trade)));
  record.apply(Message(execution_report_for("o-1", ExecutionType::canceled)), later);
  record.apply(Message(execution_report_for("o-2", ExecutionType::status)), later + 9 * ns_per_day);
  CHECK(record.find("o-1") == nullptr);
  CHECK_FALSE(record.is_new_report(Message(known_trade)));
  CHECK_FALSE(record.is_new_report(Message(new_trade)));
}

TEST_CASE("A protective stop does not reach an adapter without the capability") {
  const auto desk = InProcessDesk::open();
  OrderCommanded stop = order_of("stop", "3");
  stop.batch.kind = BatchKind::stop;
  CHECK(desk->submit_request(stop).refusal.starts_with("STOPS_UNSUPPORTED"));
  CHECK(desk->all<AlertTriggered>().back().rule == desk_note::order_refused);
  CHECK(desk->adapter.placed.empty());
}

TEST_CASE("A dry run leaves a resting stop at the broker") {
  constexpr const char* id = "T9AAAAAAAAAAAAAAAAAAAAAAA";
  InProcessDesk desk;
  desk.submit_request(JournalExtracted{.orders = {{.order = ClientOrderId(id), .quantity = Quantity::whole(1)}}});
  desk.submit_request(cancel_of(id));
  CHECK(desk.all<ExecutionReported>().at(0).text.starts_with("DRY_RUN"));
  CHECK(desk.adapter.cancelled.empty());
}

TEST_CASE("A broker process records its connection, and the account of its first order") {
  const auto desk = InProcessDesk::open();
  CHECK(desk->all<AlertTriggered>().back().rule.text() == "BROKER_CONNECTED");
  desk->node.log_in(AccountId("demo"), Time{ns_per_day});
  desk->submit_request(order_of("o-1", "3"));
  CHECK(desk->all<AlertTriggered>().back().rule == desk_note::account_bound);
}

TEST_CASE("A broker process refuses a report as a request, and an extract without an end") {
  const auto desk = InProcessDesk::open();
  CHECK(desk->submit_request(execution_report_for("o-1", ExecutionType::accepted)).refusal == "NOT_A_COMMAND");
  JournalExtracted page{.orders = std::vector<ExtractedOrder>(10'000), .last = false};
  for (std::size_t i = 0; i < page.orders.size(); ++i) page.orders[i].order = ClientOrderId(std::to_string(i));
  for (int pages = 0; pages <= 100; ++pages) REQUIRE(desk->submit_request(page).accepted);
  CHECK(desk->submit_request(page).refusal == "EXTRACT_TOO_LARGE");
}
