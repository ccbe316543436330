// Tests of placements (the submissions of an order to the broker, each with a journaled id and deadline), and of the evidence
// that is needed to end an order that the broker does not list.
#include "messages/order_obstacle.hpp"
#include "tests/actors/broker_session/session.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using namespace tally::session_test;

namespace {

struct SessionAtBroker : Session {
  SessionAtBroker() {
    take(BrokerTermsReported{"first", 20'000});
    id = order(1, lots(5));
    sent(id);
  }
  Placement request(std::uint32_t number) {
    return only<PlacementDecided>(take(PlacementRequested{id, number, "L" + std::to_string(number)})).at(0).placement;
  }
  Said report_without_it(Time since = {}) {
    take(VenueStateRequested{++requests, "test", AccountId(account)});
    VenueStateReported state = venue_state(requests);
    state.since = since;
    return take(state);
  }

  ClientOrderId id;
  std::uint64_t requests = 0;
};

}  // namespace

TEST_CASE("A placement keeps its deadline and its sender when it is requested again") {
  SessionAtBroker session;
  CHECK(session.at(session.id).placements.at(0) ==
        Placement{std::string(session.id.text()), session.now + 20 * ns_per_s, "first"});
  session.now = session.now + ns_per_day;
  const Placement second = session.request(2);
  CHECK(second == Placement{"L2", session.now + 20 * ns_per_s, "first"});
  session.now = session.now + ns_per_day;
  session.take(BrokerTermsReported{"second", 60'000});
  CHECK(session.request(2) == second);
  CHECK(session.request(3).sender == "second");
  CHECK(session.replayed().state().find(session.id)->placements == session.at(session.id).placements);
}

TEST_CASE("A placement is denied unless it is the next in sequence for an open order without a cancel request") {
  SessionAtBroker session;
  std::uint32_t number = 2;
  SECTION("cancelled") { session.take(CancelRequested{batch(1)}); }
  SECTION("ended") { session.take(report(session.id, ExecutionType::expired)); }
  SECTION("unknown") { session.id = ClientOrderId("other"); }
  SECTION("out of sequence") { number = 3; }
  SECTION("too many") {
    while (number <= BrokerSession::placements_max) session.request(number++);
  }
  CHECK(session.request(number).deadline == Time{});
}

TEST_CASE("A missing order is not rejected before its deadline") {
  SessionAtBroker session;
  session.now = session.now + 19 * ns_per_s;
  CHECK_FALSE(has<OrderRejected>(session.report_without_it()));
  session.now = session.now + ns_per_s;
  const OrderRejected rejected = only<OrderRejected>(session.report_without_it()).at(0);
  CHECK(order_obstacle::of(rejected.rule, rejected.reason).text() == "NOT_AT_VENUE");
}

TEST_CASE("An acknowledged order stays open if it is older than the period that the broker's report covers") {
  SessionAtBroker session;
  session.take(report(session.id, ExecutionType::accepted));
  SECTION("unfilled") {}
  SECTION("partly filled") { session.take(trade(session.id, "e1", lots(1))); }
  session.now = session.now + ns_per_day;
  CHECK(only<AlertTriggered>(session.report_without_it(session.now)).at(0).rule.text() == "STILL_IN_DOUBT");
  CHECK_FALSE(session.at(session.id).closed());
}

TEST_CASE("An unacknowledged order raises no alert while the broker process may still settle it") {
  SessionAtBroker session;
  session.now = session.now + 159 * ns_per_s;
  CHECK_FALSE(has<AlertTriggered>(session.report_without_it(session.now)));
  session.now = session.now + ns_per_s;
  CHECK(only<AlertTriggered>(session.report_without_it(session.now)).at(0).rule.text() == "STILL_IN_DOUBT");
  CHECK_FALSE(session.at(session.id).closed());
}

TEST_CASE("A rejection is temporary only if its reason starts with a known code") {
  struct Case {
    const char *rule, *reason, *obstacle;
  };
  for (const Case& row : {
           Case{"ORDER_REJECTED", "VENUE_REJECTED: RATE_LIMITED: 429", "RATE_LIMITED"},
           Case{"ORDER_REJECTED", "VENUE_REJECTED: NOT_CONNECTED", "BROKER_UNAVAILABLE"},
           Case{"ORDER_CANCELED", "MARKET_CLOSED: until Monday", "MARKET_CLOSED"},
           Case{"ORDER_DENIED", "SEND_REFUSED: the venue is not connected", "BROKER_UNAVAILABLE"},
           Case{"ORDER_DENIED", "SEND_REFUSED: the venue did not accept the request: DRY_RUN: not live", ""},
           Case{"ORDER_REJECTED", "VENUE_REJECTED: no buying power: RATE_LIMITED", ""},
           Case{"NOT_AT_VENUE", order_obstacle::accepted_order_missing, ""},
           Case{"ORDER_CANCELED", "", ""},
       }) {
    INFO(row.reason);
    CHECK(order_obstacle::of(RuleId(row.rule), row.reason).text() == row.obstacle);
  }
}

TEST_CASE("A rejection carries the cause that the broker process reports, regardless of the broker's text") {
  for (const OrderCause cause : {OrderCause::other, OrderCause::market_closed, OrderCause::insufficient_funds}) {
    SessionAtBroker session;
    ExecutionReported refusal = report(session.id, ExecutionType::rejected);
    refusal.text = order_obstacle::text(cause, "RATE_LIMITED: the broker's words");
    const OrderRejected rejected = only<OrderRejected>(session.take(refusal)).at(0);
    CHECK(rejected.cause == cause);
    CHECK(order_obstacle::of(rejected.rule, "RATE_LIMITED: reworded", cause).text() == order_obstacle::code_of(cause));
  }
}

TEST_CASE("An order stalls after five seconds in doubt or fifteen without a fill") {
  for (const bool in_doubt : {true, false}) {
    SessionAtBroker session;
    const Time sent_at = session.now;
    if (!in_doubt) session.take(report(session.id, ExecutionType::accepted));
    std::vector<std::pair<std::int64_t, bool>> stalls;
    while (session.state().watch_at != Time{}) {
      session.now = session.state().watch_at;
      for (const OrderStalled& stalled : only<OrderStalled>(session.take(DeadlineReached{{}, "orders", session.now})))
        stalls.emplace_back((session.now - sent_at) / ns_per_s, stalled.in_doubt);
    }
    CHECK(stalls == decltype(stalls){{in_doubt ? 5 : 15, in_doubt}});
    if (!in_doubt) continue;
    session.take(report(session.id, ExecutionType::accepted));
    CHECK_FALSE(only<OrderStalled>(session.take(DeadlineReached{{}, "orders", session.now})).at(0).in_doubt);
  }
}

TEST_CASE("The cancel of an order in doubt is repeated with each reconciliation, and when the order turns up") {
  SessionAtBroker session;
  session.sent(session.id, SendOutcome::ambiguous);
  CHECK(has<OrderCancelCommanded>(session.take(CancelRequested{batch(1)})));
  CHECK(has<OrderCancelCommanded>(session.report_without_it(session.now + 1)));
  CHECK(session.status(session.id) == OrderStatus::unknown);
  CHECK(has<OrderCancelCommanded>(session.take(report(session.id, ExecutionType::accepted))));
}

TEST_CASE("If a trade cannot be booked in full, its fee in kind becomes a reconciliation break") {
  SessionAtBroker session;
  const Said emitted = session.take(TradeReported{ExecutionId("1"), trade(session.id, "1", lots(7)), lots(1), {}, {}});
  const ReportMismatched fee = only<ReportMismatched>(emitted).at(0);
  CHECK(fee.rule.text() == "FEE_IN_KIND");
  CHECK(fee.quantity == lots(-1));
}
