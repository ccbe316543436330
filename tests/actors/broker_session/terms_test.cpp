// Tests of non-market orders, order amendments, and fees in assets other than the account's currency.
#include "tests/actors/broker_session/session.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using namespace tally::session_test;

namespace {

NetOrderRequested limit_order_request() {
  NetOrderRequested order_request{batch(1), Side::buy, lots(5), 1};
  order_request.type = OrderType::stop_limit;
  order_request.stop = dollars(101);
  order_request.limit = dollars(103);
  order_request.time_in_force = TimeInForce::day;
  return order_request;
}

const OrderChangeRequested to_market{batch(1), OrderType::market, {}};

OrderChangeReported amendment_response(const ClientOrderId& id, bool changed, std::uint32_t number = 1) {
  return {id, number, changed, "the venue's words", Time{1'700'000'000 * ns_per_s}, AccountId(account)};
}

Said fire_session_deadline(Session& session) {
  const Time at = session.state().watch_at;
  REQUIRE(at != Time{});
  session.now = std::max(session.now, at);
  return session.take(DeadlineReached{{EntityKind::broker_session, account}, "orders", at});
}

TradeReported trade_with_fee_in_kind(ClientOrderId id, std::string_view execution, Quantity last, const char* part) {
  ExecutionReported reported = trade(id, execution, last);
  reported.fee = {};
  return {reported.execution, reported, Quantity::parse(part), "", {}};
}

}  // namespace

TEST_CASE("An order is sent with the terms that the netting book requested") {
  Session session;
  session.approve(1, lots(5));
  const auto order = only<OrderCommanded>(session.take(limit_order_request())).at(0);
  CHECK(order.type == OrderType::stop_limit);
  CHECK(order.stop == dollars(101));
  CHECK(order.limit == dollars(103));
  CHECK(order.time_in_force == TimeInForce::day);
}

TEST_CASE("An amendment is sent once the order is acknowledged, and is resent until the venue responds") {
  Session session;
  const ClientOrderId id = session.order(1, lots(5));
  CHECK_FALSE(has<OrderChangeCommanded>(session.take(to_market)));
  const auto change = only<OrderChangeCommanded>(session.take(report(id, ExecutionType::accepted))).at(0);
  CHECK(change.order == id);
  CHECK(change.number == 1);
  CHECK(change.quantity == lots(5));
  CHECK(only<OrderChangeCommanded>(fire_session_deadline(session)).at(0).number == 1);
  session.take(trade(id, "e1", lots(2)));  // fills before the amendment takes effect
  CHECK(only<OrderChanged>(session.take(amendment_response(id, true))).at(0).changed);
  CHECK(session.take(amendment_response(id, true)).empty());
  CHECK(session.at(id).type == OrderType::market);
  CHECK(session.status(id) == OrderStatus::partially_filled);
  session.take(trade(id, "e2", lots(3)));
  CHECK(session.status(id) == OrderStatus::filled);
  CHECK(session.replayed().state().looks.empty());
}

TEST_CASE("An order stays open and unchanged if its amendment is rejected or unanswered") {
  Session session;
  const ClientOrderId id = session.order(1, lots(5));
  session.take(report(id, ExecutionType::accepted));
  session.take(to_market);
  SECTION("refused") { CHECK_FALSE(only<OrderChanged>(session.take(amendment_response(id, false))).at(0).changed); }
  SECTION("never answered") {
    Said last;
    for (std::uint32_t i = 0; i < change_tries_max; ++i) last = fire_session_deadline(session);
    CHECK_FALSE(only<OrderChanged>(last).at(0).changed);
  }
  CHECK(session.status(id) == OrderStatus::accepted);
  CHECK_FALSE(session.at(id).change);
}

TEST_CASE("After a failover, a pending amendment is resent, and a cancel overrides it") {
  Session session;
  const ClientOrderId id = session.order(1, lots(5));
  session.take(report(id, ExecutionType::accepted));
  session.take(to_market);
  session.start();
  CHECK(has<OrderChangeCommanded>(session.take(report(id, ExecutionType::status))));
  session.take(CancelRequested{batch(1)});
  session.take(amendment_response(id, true));
  CHECK(session.status(id) == OrderStatus::pending_cancel);
}

TEST_CASE("A fee in kind is valued at the fill price and reduces the quantity received") {
  Session session;
  const ClientOrderId id = session.order(1, lots(5));
  const auto fill = only<OrderFilled>(session.take(trade_with_fee_in_kind(id, "e1", lots(5), "0.005"))).at(0);
  CHECK(fill.last_quantity == lots(5));
  CHECK(fill.kept == Quantity::parse("0.005"));
  CHECK(fill.change() == Quantity::parse("4.995"));
  CHECK(fill.fee == Money::parse("0.5"));
  CHECK(fill.leaves_quantity == Quantity{});
  CHECK(session.take(trade_with_fee_in_kind(id, "e1", lots(5), "0.005")).empty());
  CHECK(session.status(id) == OrderStatus::filled);
}

TEST_CASE("The fee in kind of an external trade is deducted from the account's position") {
  Session session;
  TradeReported external_trade = trade_with_fee_in_kind(ClientOrderId("by-hand"), "e1", lots(2), "0.002");
  external_trade.trade.at = session.now;
  CHECK(only<ReportMismatched>(session.take(external_trade)).at(0).quantity == Quantity::parse("1.998"));
  CHECK(session.take(external_trade).empty());
}

TEST_CASE("A fee paid in another product of the account is booked with its fill and causes no drift") {
  Session session;
  TradeReported paid = trade_with_fee_in_kind(session.order(1, lots(5)), "e1", lots(5), "0");
  paid.fee_asset = "BNB";
  paid.fee_amount = Money::parse("0.01125");
  paid.fee_product = ProductId("BNB-USDT");
  const Said emitted = session.take(paid);
  CHECK(only<OrderFilled>(emitted).at(0).fee_quantity == Quantity::parse("0.01125"));
  CHECK_FALSE(has<ReportMismatched>(emitted));
  CHECK(session.take(paid).empty());
}

TEST_CASE("A fee in another asset is reported once, with the name of that asset") {
  Session session;
  const ClientOrderId id = session.order(1, lots(5));
  TradeReported paid = trade_with_fee_in_kind(id, "e1", lots(5), "0");
  paid.fee_asset = "BNB";
  paid.fee_amount = Money::parse("0.01");
  const auto fee_mismatch = only<ReportMismatched>(session.take(paid)).at(0);
  CHECK(fee_mismatch.currency == "BNB");
  CHECK(fee_mismatch.fee == Money::parse("0.01"));
  CHECK(fee_mismatch.quantity == Quantity{});
  CHECK(session.take(paid).empty());
}
