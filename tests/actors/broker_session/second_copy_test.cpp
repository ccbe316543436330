// Tests of the broker session's detection of a second copy of the account, and of the cases that must not count as one.
#include "tests/actors/broker_session/session.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using namespace tally::session_test;

namespace {

// The ids of a copy with another generation.
ClientOrderId order_of_copy(std::uint64_t number = 1) { return client_order_id(account, batch(number), 1, 99); }
ClientOrderId stop_of_copy(Symbol name = account) { return client_order_id(name, {btc, BatchKind::stop, 1}, 1, 99); }
// As a broker with client ids of 16 characters knows an order.
ClientOrderId leg_of(const ClientOrderId& order) { return ClientOrderId("L" + std::string(order.text().substr(0, 12)) + "001"); }

// A session that has reconciled, and has a resting stop and an open order.
struct WatchingSession : Session {
  WatchingSession() {
    start(1);
    take(BrokerTermsReported{"host", 5'000});
    reconcile();
    stop = only<OrderCommanded>(request_stop()).at(0).order;
    open = order(1, lots(1));
    for (const ClientOrderId& id : {stop, open}) take(report(id, ExecutionType::accepted));
    now = now + ns_per_day;
  }
  Said request_stop() {
    return take(NetOrderRequested{{btc, BatchKind::stop, ++stops}, Side::sell, lots(5), 1, OrderType::stop, {}, dollars(90)});
  }
  Said request_exit() {
    approve(++exits, {}, lots(1));
    return take(NetOrderRequested{batch(exits), Side::sell, lots(1)});
  }
  Said reconcile(const std::vector<ClientOrderId>& unknown = {}, std::vector<ExecutionReported> fills = {}) {
    take(VenueStateRequested{++requests, "test", AccountId(account)});
    VenueStateReported reported = venue_state(requests, std::move(fills));
    reported.account = AccountId(account);
    reported.at = now;
    for (const auto& [id, own] : state().open) reported.open_orders.push_back(report(id, ExecutionType::status));
    for (const ClientOrderId& id : unknown) reported.open_orders.push_back(report(id, ExecutionType::status));
    return take(reported);
  }
  ExecutionReported fill_of(const ClientOrderId& id) const {
    ExecutionReported fill = trade(id, "e", lots(1));
    fill.at = now;
    return fill;
  }
  Said confirm(const char* by = "ada") {
    return take(BrokerConnectionAssigned{1, "node", "", by ? OperatorId(by) : OperatorId()});
  }

  ClientOrderId stop, open;
  std::uint64_t stops = 0, exits = 1, requests = 0;
};

}  // namespace

TEST_CASE("An order of a second copy is found once, and is neither cancelled nor alerted separately") {
  WatchingSession session;
  session.start(1);  // a restart forgets nothing
  Said said;
  SECTION("A stop") { said = session.reconcile({stop_of_copy()}); }
  SECTION("An open order") { said = session.reconcile({order_of_copy(), order_of_copy(2)}); }
  SECTION("A listed fill") { said = session.reconcile({}, {session.fill_of(order_of_copy())}); }
  SECTION("A reported fill") { said = session.take(session.fill_of(order_of_copy())); }
  SECTION("An open order with a short id") { said = session.reconcile({leg_of(order_of_copy())}); }
  SECTION("A fill with a short id") { said = session.take(session.fill_of(leg_of(order_of_copy()))); }
  SECTION("A fill with a fee in kind") {
    TradeReported reported;
    reported.trade = session.fill_of(order_of_copy());
    said = session.take(reported);
  }
  SECTION("A fill from a month in which this copy was off") {
    const ExecutionReported fill = session.fill_of(order_of_copy());
    session.now = session.now + 30 * ns_per_day;
    said = session.take(fill);
    CHECK(only<ReportMismatched>(said).at(0).quantity == lots(1));
  }
  CHECK(only<SecondCopyFound>(said).size() == 1);
  CHECK_FALSE(has<OrderCancelCommanded>(said));
  for (const AlertTriggered& alert : only<AlertTriggered>(said)) CHECK(alert.severity == Severity::info);
  CHECK_FALSE(has<SecondCopyFound>(session.reconcile({order_of_copy(3)})));
  CHECK(session.replayed().state().has_second_copy());
}

TEST_CASE("A session that has found a second copy sends and cancels nothing until an operator confirms") {
  WatchingSession session;
  session.reconcile({stop_of_copy()});
  session.start(1);
  session.confirm(nullptr);
  CHECK(only<OrderRejected>(session.request_exit()).at(0).rule.text() == "SECOND_COPY");
  CHECK(only<OrderRejected>(session.request_stop()).at(0).rule.text() == "SECOND_COPY");
  CHECK(only<PlacementDecided>(session.take(PlacementRequested{session.open, 2, "leg"})).at(0).placement.deadline == Time{});
  OrderChangeRequested change;
  change.batch = batch(1);
  CHECK(session.take(change).empty());
  CHECK(session.take(CancelRequested{session.at(session.stop).batch}).empty());
  const Said compared = session.reconcile({stop_of_copy()});
  CHECK_FALSE(has<OrderCancelCommanded>(compared));
  CHECK_FALSE(has<OrderChangeCommanded>(compared));
  CHECK(has<OrderFilled>(session.take(session.fill_of(session.open))));

  CHECK(has<SecondCopyStopped>(session.confirm()));
  CHECK(has<OrderRejected>(session.request_exit()));  // the other copy's last stops are not known yet
  const Said resumed = session.reconcile({stop_of_copy(), order_of_copy()});
  CHECK_FALSE(has<SecondCopyFound>(resumed));
  CHECK(only<OrderCancelCommanded>(resumed).size() == 2);  // the orphan, and the stop whose cancel has waited
  CHECK(has<SecondCopyFound>(session.reconcile({order_of_copy(2)})));
}

TEST_CASE("An order that another copy need not have sent since the last restore is no evidence of one") {
  WatchingSession session;
  SECTION("Its own orders after a failover") {
    session.start(1);
    session.take(BrokerTermsReported{"another host", 5'000});
    session.reconcile({}, {session.fill_of(session.open)});
    session.reconcile({session.open}, {session.fill_of(session.open)});
  }
  SECTION("Its own order under a short id, from a broker process that has lost its record") {
    session.reconcile({leg_of(session.open)}, {session.fill_of(leg_of(session.open))});
  }
  SECTION("An inherited order that was listed under the broker's id before an upgrade") {
    session.start(2);
    session.reconcile({ClientOrderId("8841")});
    session.now = session.now + ns_per_day;
    ExecutionReported fill = session.fill_of(leg_of(order_of_copy()));
    fill.venue_order = VenueOrderId("8841");
    session.take(fill);
  }
  SECTION("A fill that was reported without its short id before an upgrade") {
    session.take(session.fill_of({}));
    CHECK_FALSE(has<ReportMismatched>(session.take(session.fill_of(leg_of(order_of_copy())))));
  }
  SECTION("Manual orders, and another account's stop") {
    const ClientOrderId manual("T-by-hand-123456789012345");
    session.reconcile({manual, ClientOrderId("LT-by-hand-12001"), stop_of_copy(Symbol("other"))}, {session.fill_of(manual)});
  }
  SECTION("Orders from before the first report, which fill or are listed later") {
    session.start(2);
    const ExecutionReported late = session.fill_of(order_of_copy(2));
    session.now = session.now + -30 * ns_per_s;  // the broker's clock is ahead
    session.reconcile({order_of_copy(), stop_of_copy()});
    session.reconcile();
    session.now = session.now + ns_per_day;
    session.reconcile({}, {late, session.fill_of(order_of_copy()), session.fill_of(stop_of_copy())});
  }
  SECTION("Orders that appear during a restore's hold") {
    session.start(2);
    session.take(RestoreBegan{1, session.now});
    session.reconcile();
    session.now = session.now + ns_per_day;
    session.take(session.fill_of(order_of_copy()));
    session.reconcile({stop_of_copy()});
    session.take(RestoreEnded{2});
    session.reconcile({stop_of_copy()}, {session.fill_of(order_of_copy())});
  }
  SECTION("The repeated fill of an order that it has forgotten") {
    const ExecutionReported fill = session.fill_of(session.open);
    session.take(fill);
    for (int i = 0; i < 2; ++i, session.now = session.now + 400 * ns_per_day) session.request_exit();
    REQUIRE_FALSE(session.state().find(session.open));
    session.take(fill);
  }
  SECTION("Orders from before an upgrade from rules 10, which did not look for a second copy") {
    ShardStarted old_start = session.shard_started(1);
    old_start.rules = 10;
    session.fold(old_start);
    session.start(1);
    session.reconcile({order_of_copy()});
    session.reconcile({order_of_copy()});
  }
  CHECK_FALSE(session.state().has_second_copy());
}

TEST_CASE("A stop that has ended without a request is not placed again while the broker's orders are being read") {
  WatchingSession session;
  session.take(VenueStateRequested{++session.requests, "start", AccountId(account)});
  session.take(report(session.stop, GENERATE(ExecutionType::canceled, ExecutionType::expired)));
  CHECK_FALSE(has<OrderCommanded>(session.request_stop()));
  CHECK(has<OrderCommanded>(session.request_exit()));
  session.reconcile();
  CHECK(has<OrderCommanded>(session.request_stop()));
}
