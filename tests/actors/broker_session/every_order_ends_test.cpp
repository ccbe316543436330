// Tests that the broker session follows up on lost cancels and unacknowledged orders until every order has a final status.
#include "tests/actors/broker_session/session.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using namespace tally::session_test;

namespace {

// Advances to the session's next deadline, delivers it, and returns the emitted messages.
Said fire_next_deadline(Session& session) {
  const Time at = session.state().watch_at;
  REQUIRE(at != Time{});
  session.now = std::max(session.now, at);
  return session.take(DeadlineReached{{EntityKind::broker_session, account}, "orders", at});
}

ClientOrderId place_accepted_order(Session& session, std::uint64_t number = 1) {
  const ClientOrderId id = session.order(number, lots(5));
  session.take(report(id, ExecutionType::accepted));
  return id;
}

HaltTrading halt(std::string_view by = "ada") { return {IdempotencyKey("k"), OperatorId(by), "stop"}; }

// Sends an entry order. The session recognizes an entry by the expiry time of its risk approval.
ClientOrderId send_entry_order(Session& session, std::uint64_t number) {
  RiskApproved approved;
  approved.batch = batch(number);
  approved.buy = lots(5);
  approved.expires_at = session.now + 60 * ns_per_s;
  session.take(approved);
  return only<OrderCommanded>(session.take(NetOrderRequested{batch(number), Side::buy, lots(5), 1})).at(0).order;
}

// The venue's report that the order has ended, with a cumulative quantity of `filled`.
ExecutionReported ended(ClientOrderId id, std::int64_t filled, ExecutionType type = ExecutionType::canceled) {
  ExecutionReported reported = report(id, type, "c");
  reported.cumulative_quantity = lots(filled);
  return reported;
}

Said respond_to_state_query(Session& session, std::uint64_t request, const VenueStateReported& records) {
  session.take(VenueStateRequested{request, "doubt", AccountId(account)});
  return session.take(records);
}

}  // namespace

TEST_CASE("An unanswered cancel is resent with exponential backoff, up to about a minute, until the order ends") {
  Session session;
  const ClientOrderId id = place_accepted_order(session);
  session.take(CancelRequested{batch(1)});
  std::vector<std::int64_t> pauses;
  std::size_t alerts = 0;
  for (int i = 0; i < 9; ++i) {
    const Time before = session.now;
    const Said reported = fire_next_deadline(session);
    REQUIRE(only<OrderCancelCommanded>(reported).size() == 1);
    alerts += only<AlertTriggered>(reported).size();
    for (const AlertTriggered& alert : only<AlertTriggered>(reported)) CHECK(alert.rule.text() == "CANCEL_WITHOUT_EFFECT");
    pauses.push_back((session.now - before) / ns_per_s);
  }
  CHECK(pauses == std::vector<std::int64_t>{1, 2, 4, 8, 16, 32, 64, 64, 64});
  CHECK(alerts == 1);
  session.take(report(id, ExecutionType::canceled));
  CHECK_FALSE(has<OrderCancelCommanded>(fire_next_deadline(session)));
  CHECK(session.state().looks.empty());
}

TEST_CASE("A slow cancel raises its alert after half a minute") {
  Session session;
  place_accepted_order(session);
  session.take(CancelRequested{batch(1)});
  const Time requested_at = session.now;
  int wakes = 0;
  while (!has<AlertTriggered>(fire_next_deadline(session))) REQUIRE(++wakes < 9);
  CHECK(session.now - requested_at == 31 * ns_per_s);
}

TEST_CASE("A reconciliation that repeats a cancel does not skip its alert") {
  Session session;
  const ClientOrderId id = place_accepted_order(session);
  session.take(CancelRequested{batch(1)});
  for (int i = 0; i < 4; ++i) fire_next_deadline(session);
  CHECK(has<AlertTriggered>(respond_to_state_query(session, 1, venue_state(1, {}, {report(id, ExecutionType::status)}))));
  CHECK_FALSE(has<AlertTriggered>(fire_next_deadline(session)));
}

TEST_CASE("A cancel that the venue temporarily rejects is retried, and a fill does not shorten the backoff") {
  Session session;
  const ClientOrderId id = place_accepted_order(session);
  session.take(CancelRequested{batch(1)});
  REQUIRE(has<OrderCancelRejected>(session.take(report(id, ExecutionType::cancel_rejected))));
  CHECK_FALSE(has<OrderCancelCommanded>(session.take(trade(id, "e1", lots(1)))));
  CHECK(has<OrderCancelCommanded>(fire_next_deadline(session)));
}

TEST_CASE("A lost cancel is resent as soon as the venue reports the order as open") {
  Session session;
  const ClientOrderId id = place_accepted_order(session);
  session.take(CancelRequested{batch(1)});
  const auto reported = [&](std::uint64_t request) {
    return session.take(venue_state(request, {}, {report(id, ExecutionType::status)}));
  };
  SECTION("a status request from after the cancel proves that it was lost") {
    session.take(VenueStateRequested{1, "reconnect", AccountId(account)});
    CHECK(only<OrderCancelCommanded>(reported(1)).size() == 1);
  }
  SECTION("a status request from before the cancel proves nothing") {
    Session other;
    const ClientOrderId before = place_accepted_order(other);
    other.take(VenueStateRequested{1, "reconnect", AccountId(account)});
    other.take(CancelRequested{batch(1)});
    CHECK_FALSE(has<OrderCancelCommanded>(other.take(venue_state(1, {}, {report(before, ExecutionType::status)}))));
  }
}

TEST_CASE("An unacknowledged order is in doubt within seconds, and later raises one alert") {
  Session session;
  const ClientOrderId id = session.order(1, lots(5));
  const Time sent = session.now;
  session.sent(id);
  CHECK(has<OrderInDoubt>(fire_next_deadline(session)));
  CHECK(session.now - sent <= 10 * ns_per_s);
  CHECK(only<OrderStalled>(fire_next_deadline(session)).at(0).in_doubt);
  const Said escalation = fire_next_deadline(session);
  CHECK(only<AlertTriggered>(escalation).at(0).rule == RuleId("ORDER_UNANSWERED"));
  CHECK(session.state().looks.empty());
  CHECK(session.state().watch_at == Time{});
}

TEST_CASE("An order that is acknowledged at once needs no follow-up deadline") {
  Session session;
  const ClientOrderId id = session.order(1, lots(5));
  session.take(report(id, ExecutionType::accepted));
  session.sent(id);
  CHECK(session.state().watch_at == Time{});
}

TEST_CASE("Every sent order has exactly one OrderSubmitted, before any event from the venue's reports") {
  const auto type = GENERATE(ExecutionType::accepted, ExecutionType::rejected, ExecutionType::canceled, ExecutionType::trade);
  const bool send_confirmed_first = GENERATE(false, true);
  Session session;
  const ClientOrderId id = session.order(1, lots(5));
  Said reported;
  const auto add = [&](Said more) { reported.insert(reported.end(), more.begin(), more.end()); };
  if (send_confirmed_first) add(session.sent(id));
  add(session.take(type == ExecutionType::trade ? trade(id, "e1", lots(5)) : report(id, type)));
  if (!send_confirmed_first) add(session.sent(id));
  REQUIRE(only<OrderSubmitted>(reported).size() == 1);
  CHECK(std::holds_alternative<OrderSubmitted>(reported.front()));
}

TEST_CASE("An order that is refused locally has no OrderSubmitted") {
  Session session;
  const ClientOrderId id = session.order(1, lots(5));
  CHECK_FALSE(has<OrderSubmitted>(session.sent(id, SendOutcome::refused_locally)));
}

TEST_CASE("An account halt cancels entry orders at once, but not exit orders") {
  Session session;
  const ClientOrderId opens = send_entry_order(session, 1);
  const ClientOrderId closes = session.order(2, lots(5));
  const auto cancels = only<OrderCancelCommanded>(session.take(halt()));
  REQUIRE(cancels.size() == 1);
  CHECK(cancels.front().order == opens);
  CHECK_FALSE(session.at(closes).cancel_wanted);
  CHECK(session.take(halt()).empty());  // the cancel was already sent
}

TEST_CASE("The session ignores a halt that has no operator or covers only part of the account") {
  Session session;
  send_entry_order(session, 1);
  CHECK(session.take(halt("")).empty());
  HaltTrading scoped = halt();
  scoped.scope = {ScopeKind::investor, Symbol("ann")};
  CHECK(session.take(scoped).empty());
}

TEST_CASE("An order that is in doubt during a halt is cancelled as soon as the venue reports it") {
  Session session;
  const ClientOrderId id = send_entry_order(session, 1);
  session.sent(id, SendOutcome::ambiguous);
  CHECK(session.take(halt()).empty());
  CHECK(has<OrderCancelCommanded>(session.take(report(id, ExecutionType::accepted))));
}

TEST_CASE("An order stays open while fill reports are missing, so that its remainder is not ordered twice") {
  Session session;
  const ClientOrderId id = place_accepted_order(session);
  session.take(CancelRequested{batch(1)});
  ExecutionReported ended = report(id, ExecutionType::canceled, "c");
  ended.cumulative_quantity = lots(2);
  REQUIRE(has<OrderInDoubt>(session.take(ended)));
  CHECK(session.take(ended).empty());
  const Said last = session.take(trade(id, "e1", lots(2), lots(2)));
  REQUIRE(has<OrderFilled>(last));
  CHECK(only<OrderCanceled>(last).at(0).unfilled == lots(3));
  CHECK(session.take(ended).empty());
}

TEST_CASE("If the final status arrives before the last fills, the order ends with the last fill, from any state") {
  const auto before = GENERATE(
      values<std::string_view>({"commanded", "submitted", "in doubt", "accepted", "partly filled", "changing", "cancelling"}));
  const auto type = GENERATE(ExecutionType::canceled, ExecutionType::expired);
  CAPTURE(before);
  Session session;
  const ClientOrderId id = session.order(1, lots(5));
  if (before == "submitted") session.sent(id);
  if (before == "in doubt") session.sent(id, SendOutcome::ambiguous);
  if (before == "accepted" || before == "changing" || before == "cancelling") session.take(report(id, ExecutionType::accepted));
  if (before == "partly filled") session.take(trade(id, "e0", lots(1)));
  if (before == "changing") session.take(OrderChangeRequested{batch(1), OrderType::market, {}});
  if (before == "cancelling") session.take(CancelRequested{batch(1)});
  const std::int64_t lots_already_filled = before == "partly filled" ? 1 : 0;

  const Said end = session.take(ended(id, lots_already_filled + 3, type));
  CHECK(only<OrderInDoubt>(end).size() == 1);
  CHECK_FALSE(has<OrderCanceled>(end));
  CHECK(session.take(ended(id, lots_already_filled + 3, type)).empty());
  CHECK(session.take(report(id, ExecutionType::accepted)).empty());
  const Said next = session.take(trade(id, "e1", lots(1)));
  CHECK(has<OrderInDoubt>(next));  // triggers a query for the missing fills
  CHECK_FALSE(has<OrderCanceled>(next));
  CHECK(only<OrderCanceled>(session.take(trade(id, "e2", lots(2)))).at(0).unfilled == lots(2 - lots_already_filled));
}

TEST_CASE("An order with a missing fill ends after a venue query, and the fill is still booked if it arrives later") {
  Session session;
  const ClientOrderId id = place_accepted_order(session);
  session.take(ended(id, 2));
  CHECK(next_follow_up(session.at(id)) == Time{});  // the reconciliation queries the venue
  CHECK(only<OrderCanceled>(respond_to_state_query(session, 1, venue_state(1))).at(0).unfilled == lots(5));
  CHECK(has<OrderFilled>(session.take(trade(id, "e1", lots(2)))));
}

TEST_CASE("If the venue's records show a final status without the last fill, the venue is queried once more") {
  Session session;
  const ClientOrderId id = place_accepted_order(session);
  const Said first = respond_to_state_query(session, 1, venue_state(1, {ended(id, 2)}));
  CHECK(has<OrderInDoubt>(first));
  CHECK_FALSE(has<OrderCanceled>(first));
  const bool found = GENERATE(false, true);
  const VenueStateReported records =
      found ? venue_state(2, {trade(id, "e1", lots(2)), ended(id, 2)}) : venue_state(2, {ended(id, 2)});
  CHECK(only<OrderCanceled>(respond_to_state_query(session, 2, records)).at(0).unfilled == lots(found ? 3 : 5));
}

TEST_CASE("An order that the venue ended but later lists as open is reported as a contradiction") {
  Session session;
  const ClientOrderId id = place_accepted_order(session);
  session.take(ended(id, 2));
  const Said reported = respond_to_state_query(session, 1, venue_state(1, {}, {report(id, ExecutionType::status)}));
  CHECK(only<ReportMismatched>(reported).at(0).rule == RuleId("ILLEGAL_TRANSITION"));
  CHECK(has<OrderCanceled>(respond_to_state_query(session, 2, venue_state(2))));
}

TEST_CASE("An entry that was queued for the stopped session is not sent, but an exit is") {
  Session session;
  const auto late = [&](bool opens) {
    RiskApproved approved;
    approved.batch = batch(opens ? 1 : 2);
    approved.sell = lots(5);
    if (opens) approved.expires_at = session.now + 600 * ns_per_s;
    session.take(approved);
    Entry entry;
    entry.at = session.now;
    session.now = session.now + 60 * ns_per_s;
    entry.events.push_back({{}, 0, Message(NetOrderRequested{approved.batch, Side::sell, lots(5), 1})});
    return session.take_entry(std::move(entry), session.now);
  };
  CHECK(only<OrderRejected>(late(true)).at(0).rule == RuleId("NOT_APPROVED"));
  CHECK(has<OrderCommanded>(late(false)));
}
