// Tests of protective stops in the broker session: halts, unknown status, orphaned orders, splits and renewal.
#include "tests/actors/broker_session/session.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using namespace tally::session_test;

namespace {

struct ProtectedSession : Session {
  ProtectedSession() {
    take(BrokerTermsReported{"host", 5'000});
    id = only<OrderCommanded>(request()).at(0).order;
    take(report(id, ExecutionType::accepted));
  }
  Said request(OrderType type = OrderType::stop) {
    return take(NetOrderRequested{{btc, BatchKind::stop, ++stops}, Side::sell, lots(5), 1, type, {}, dollars(90)});
  }
  Said reconcile(const std::vector<ClientOrderId>& listed, std::vector<ProductId> coins = {}) {
    take(VenueStateRequested{++requests, "test", AccountId(account)});
    VenueStateReported reported = venue_state(requests);
    for (const ClientOrderId& one : listed) reported.open_orders.push_back(report(one, ExecutionType::status));
    reported.notes = BalanceNotes{{}, std::move(coins)};
    return take(reported);
  }

  ClientOrderId id;
  std::uint64_t stops = 0, requests = 0;
};

}  // namespace

TEST_CASE("A resting stop survives a halt and a restart, and only a stop order needs no approval") {
  ProtectedSession session;
  HaltTrading halt;
  halt.by = OperatorId("ada");
  REQUIRE(stops_all(halt));
  CHECK(session.take(halt).empty());
  CHECK(session.start().empty());
  CHECK(session.reconcile({session.id}).size() == 1);
  CHECK(session.state().looks.empty());
  CHECK(has<OrderRejected>(session.request(OrderType::market)));
}

TEST_CASE("An absent stop is in doubt until the broker reports it") {
  ProtectedSession session;
  const Said absent = session.reconcile({});
  CHECK(has<OrderInDoubt>(absent));
  CHECK(only<AlertTriggered>(absent).at(0).rule.text() == "STILL_IN_DOUBT");
  CHECK(has<OrderCancelCommanded>(session.take(CancelRequested{session.at(session.id).batch})));
  session.reconcile({});
  REQUIRE(session.status(session.id) == OrderStatus::unknown);
  SECTION("as open") {
    const Said found = session.reconcile({session.id});
    CHECK(has<OrderAccepted>(found));
    CHECK(has<OrderCancelCommanded>(found));
  }
  SECTION("as ended, with all its fills") {
    ExecutionReported end = report(session.id, ExecutionType::canceled);
    end.cumulative_quantity = lots(2);
    CHECK_FALSE(has<OrderCanceled>(session.take(end)));
    CHECK_FALSE(has<OrderCanceled>(session.reconcile({})));
    CHECK(only<OrderCanceled>(session.take(trade(session.id, "1", lots(2), {}, Side::sell))).at(0).unfilled == lots(3));
  }
}

TEST_CASE("A restored account cancels its own orphan before it sends a stop or an exit") {
  ProtectedSession session;
  const BatchId lost{btc, BatchKind::stop, 9};
  const ClientOrderId orphan = client_order_id(account, lost, 1), foreign = client_order_id(Symbol("other"), lost, 1);
  session.start(2);
  session.take(report(session.id, ExecutionType::canceled));
  CHECK(only<OrderRejected>(session.request()).at(0).cause == OrderCause::broker_unavailable);
  const Said compared = session.reconcile({orphan, foreign});
  REQUIRE(only<OrderCancelCommanded>(compared).size() == 1);
  CHECK(only<OrderCancelCommanded>(compared)[0].order == orphan);
  CHECK(only<AlertTriggered>(compared).at(0).rule.text() == "ORPHAN_STOP");
  CHECK_FALSE(has<AlertTriggered>(session.reconcile({orphan})));
  session.approve(1, {}, lots(5));
  CHECK(only<OrderRejected>(session.take(NetOrderRequested{batch(1), Side::sell, lots(5)})).at(0).cause ==
        OrderCause::broker_unavailable);
  const Said blocked = session.request();
  CHECK(has<OrderRejected>(blocked));
  CHECK(has<OrderCancelCommanded>(blocked));
  CHECK(session.replayed().state().orphan_stops == session.state().orphan_stops);
  CHECK(session.take(report(orphan, ExecutionType::canceled)).empty());
  CHECK(has<OrderCommanded>(session.request()));
}

TEST_CASE("During a restore, an orphan is kept only while the broker's position covers it") {
  ProtectedSession session;
  session.start(2);
  session.take(RestoreBegan{1, session.now});
  session.take(report(session.id, ExecutionType::canceled));
  const std::int64_t held = GENERATE(4, 5);
  session.take(VenueStateRequested{1, "test", AccountId(account)});
  VenueStateReported reported = venue_state(1);
  ExecutionReported orphan = report(client_order_id(account, {btc, BatchKind::stop, 9}, 1), ExecutionType::status);
  orphan.side = Side::sell;
  orphan.leaves_quantity = lots(5);
  reported.account = AccountId(account);
  reported.open_orders = {orphan};
  reported.positions = {{btc, lots(held)}};
  CHECK(has<OrderCancelCommanded>(session.take(reported)) == (held == 4));
  const Said blocked = session.request();
  CHECK(only<OrderRejected>(blocked).at(0).rule.text() == "ORPHAN_STOP");
  CHECK_FALSE(has<OrderCancelCommanded>(blocked));
  session.take(RestoreEnded{2});
  CHECK(has<OrderCancelCommanded>(session.reconcile({orphan.order})));
}

TEST_CASE("A stop can fill in the new shares of a split, which counts once") {
  ProtectedSession session;
  BookFact split;
  split.fact->kind = FactKind::split;
  split.fact->product = btc;
  split.fact->effective_at = session.now + 1;
  split.fact->new_shares = 2;
  split.fact->old_shares = 1;
  session.take(split, split);
  CHECK(only<OrderFilled>(session.take(trade(session.id, "1", lots(10), {}, Side::sell))).at(0).last_quantity == lots(10));
  CHECK(session.status(session.id) == OrderStatus::filled);
}

TEST_CASE("Only crypto stops are cancelled because of their age") {
  ProtectedSession session;
  CHECK_FALSE(has<OrderCancelCommanded>(session.reconcile({session.id}, {btc})));
  session.now = session.now + 61 * ns_per_day;
  CHECK_FALSE(has<OrderCancelCommanded>(session.reconcile({session.id})));
  CHECK(has<OrderCancelCommanded>(session.reconcile({session.id}, {btc})));
}
