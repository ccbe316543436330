// Tests of venue trades that no netting book can allocate. The session reports their quantity, so that they become a drift
// (reconciliation break) at once.
#include "tests/actors/broker_session/session.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using namespace tally::session_test;

namespace {

Quantity fractional_lots(const char* text) { return Quantity::parse(text); }

// A session whose product has a lot size of 1 and a multiplier of 50.
struct WholeLotSession : Session {
  WholeLotSession() {
    ProductDefined product;
    product.product = btc;
    product.lot = lots(1);
    product.multiplier = 50;
    take(product);
  }
};

ExecutionReported at(ExecutionReported trade, const char* price, const char* fee = "0") {
  trade.last_price = Price::parse(price);
  trade.fee = Money::parse(fee);
  return trade;
}

// Totals of the events emitted for one order's trades.
struct Sums {
  Quantity filled;
  Quantity unbooked;
  Money paid;  // total cost of the booked fills

  void add(const Said& emitted) {
    for (const OrderFilled& fill : only<OrderFilled>(emitted)) {
      const Quantity quantity = fill.side == Side::buy ? fill.last_quantity : -fill.last_quantity;
      filled += quantity;
      paid += notional(fill.last_price, quantity, 50) + fill.fee;
    }
    for (const ReportMismatched& unbooked_report : only<ReportMismatched>(emitted)) unbooked += unbooked_report.quantity;
  }
};

}  // namespace

TEST_CASE("Half a lot is reported as unbooked at once, and is booked exactly with the trade that completes the lot") {
  const Side side = GENERATE(Side::buy, Side::sell);
  const int sign = side == Side::buy ? 1 : -1;
  WholeLotSession session;
  const ClientOrderId id = session.order(1, lots(20), side);
  Sums sums;
  sums.add(session.take(at(trade(id, "e1", lots(10), {}, side), "100", "1")));
  const Said half = session.take(at(trade(id, "e2", fractional_lots("0.5"), {}, side), "101", "0.3"));
  CHECK_FALSE(has<OrderFilled>(half));
  const ReportMismatched unbooked_report = only<ReportMismatched>(half).at(0);
  CHECK(unbooked_report.rule == RuleId("NOT_WHOLE_LOTS"));
  CHECK(unbooked_report.product == btc);
  CHECK(unbooked_report.quantity == Quantity::from_units(fractional_lots("0.5").units() * sign));
  CHECK(unbooked_report.price == Price::whole(101));
  CHECK(unbooked_report.fee == Money::parse("0.3"));
  CHECK(session.take(at(trade(id, "e2", fractional_lots("0.5"), {}, side), "101", "0.3")).empty());
  sums.add(half);

  const Said whole = session.take(at(trade(id, "e3", fractional_lots("9.5"), lots(20), side), "100.000000003", "0.7"));
  CHECK(only<OrderFilled>(whole).at(0).last_quantity == lots(10));
  CHECK(only<ReportMismatched>(whole).at(0).fee == Money::parse("-0.3"));
  CHECK_FALSE(has<AlertTriggered>(whole));
  sums.add(whole);
  CHECK(session.status(id) == OrderStatus::filled);
  CHECK(sums.unbooked == Quantity{});
  CHECK(abs(sums.filled) == lots(20));
  const Money cost = notional(Price::whole(100), lots(10), 50) + notional(Price::whole(101), fractional_lots("0.5"), 50) +
                     notional(Price::parse("100.000000003"), fractional_lots("9.5"), 50);
  CHECK(sums.paid == (sign > 0 ? cost : -cost) + Money::whole(2));
}

TEST_CASE("The filled and unbooked quantities always add up to the venue's traded quantity") {
  WholeLotSession session;
  const ClientOrderId id = session.order(1, lots(7));
  Sums sums;
  Quantity traded;
  int number = 0;
  for (const char* part : {"0.3", "1.9", "0.9", "0.4", "2", "0.5", "1.7", "3.1", "0.2"}) {
    sums.add(session.take(trade(id, "e" + std::to_string(++number), fractional_lots(part))));
    traded += fractional_lots(part);
    CHECK(sums.filled + sums.unbooked == traded);
    CHECK(sums.filled.units() % lots(1).units() == 0);
  }
  CHECK(sums.filled == lots(7));
}

TEST_CASE("A trade of an unknown order is reported once with its quantity, from the stream or from the venue's records") {
  WholeLotSession session;
  const ExecutionReported sold = at(trade(ClientOrderId("LIQUIDATION"), "x1", lots(3), {}, Side::sell), "80", "5");
  const ReportMismatched reported = only<ReportMismatched>(session.take(sold)).at(0);
  CHECK(reported.quantity == -lots(3));
  CHECK(reported.price == Price::whole(80));
  CHECK(reported.fee == Money::whole(5));
  CHECK(session.take(sold).empty());
  CHECK(session.take(venue_state(1, {sold})).size() == 1);  // the reported positions already include the trade

  const ExecutionReported by_hand = trade(ClientOrderId("MANUAL"), "x2", lots(1));
  CHECK(only<ReportMismatched>(session.take(venue_state(2, {by_hand}))).at(0).quantity == Quantity{});
  CHECK(session.take(by_hand).empty());
}

TEST_CASE("A trade on the wrong side or of a rejected order is reported with its quantity") {
  WholeLotSession session;
  const ClientOrderId open_order = session.order(1, lots(5));
  CHECK(only<ReportMismatched>(session.take(trade(open_order, "e1", lots(2), {}, Side::sell))).at(0).quantity == -lots(2));
  const ClientOrderId refused = session.order(2, lots(5));
  session.take(report(refused, ExecutionType::rejected));
  CHECK(only<ReportMismatched>(session.take(trade(refused, "e2", lots(1)))).at(0).quantity == lots(1));
}

TEST_CASE("A duplicate trade with different values books nothing, and is reported to an operator once") {
  WholeLotSession session;
  const ClientOrderId id = session.order(1, lots(20));
  const ExecutionReported first = at(trade(id, "e1", fractional_lots("10.5")), "100", "1");
  session.take(first);
  ExecutionReported duplicate_trade = first;
  duplicate_trade.text = "a repetition may have other words, sums and times";
  duplicate_trade.cumulative_quantity = lots(20);
  duplicate_trade.at = session.now + 1;
  CHECK(session.take(duplicate_trade).empty());

  duplicate_trade = GENERATE_COPY(at(first, "150", "1"), at(first, "100", "2"), at(trade(id, "e1", lots(10)), "100", "1"),
                                  at(trade(id, "e1", fractional_lots("10.5"), {}, Side::sell), "100", "1"));
  const bool by_records = GENERATE(false, true);
  const Said emitted = by_records ? session.take(venue_state(1, {first, duplicate_trade})) : session.take(duplicate_trade);
  const ReportMismatched reported = only<ReportMismatched>(emitted).at(0);
  CHECK(reported.rule == RuleId("EXECUTION_CHANGED"));
  CHECK(reported.quantity == Quantity{});
  CHECK(reported.fee == Money{});
  CHECK(only<AlertTriggered>(emitted).at(0).severity == Severity::critical);
  CHECK_FALSE(has<OrderFilled>(emitted));
  CHECK(session.take(duplicate_trade).empty());
  CHECK(session.take(first).empty());
  CHECK_FALSE(has<ReportMismatched>(session.take(venue_state(2, {duplicate_trade}))));
}

TEST_CASE("If the venue's records list a trade twice with different values, the first one counts") {
  WholeLotSession session;
  const ClientOrderId id = session.order(1, lots(20));
  const ExecutionReported first = trade(id, "e1", lots(5));
  const Said emitted = session.take(venue_state(1, {first, at(first, "150")}));
  CHECK(only<OrderFilled>(emitted).at(0).last_price == dollars(100));
  CHECK(only<ReportMismatched>(emitted).at(0).rule == RuleId("EXECUTION_CHANGED"));
  CHECK(session.take(first).empty());
}

TEST_CASE("A trade with both a fractional lot and a fee in kind is booked") {
  WholeLotSession session;
  const ClientOrderId id = session.order(1, lots(5));
  const ExecutionReported half = at(trade(id, "e1", fractional_lots("1.5")), "100");
  const Said emitted = session.take(TradeReported{half.execution, half, fractional_lots("0.001"), "", {}});
  CHECK(only<OrderFilled>(emitted).at(0).last_quantity == lots(1));
  Sums sums;
  sums.add(emitted);
  CHECK(sums.filled + sums.unbooked == fractional_lots("1.499"));
  CHECK(session.take(half).empty());
}

TEST_CASE("A duplicate of a corrected trade may have the old or the new price") {
  WholeLotSession session;
  const ClientOrderId id = session.order(1, lots(5));
  session.take(trade(id, "e1", lots(5)));
  FillCorrected corrected;
  corrected.order = id;
  corrected.execution = ExecutionId("e1");
  corrected.quantity = lots(5);
  corrected.was = dollars(100);
  corrected.price = dollars(110);
  CHECK(session.take(corrected).empty());
  CHECK(session.take(trade(id, "e1", lots(5))).empty());
  CHECK(session.take(at(trade(id, "e1", lots(5)), "110", "0.1")).empty());
}

TEST_CASE("A rebate is booked as a negative fee") {
  Session session;
  const ClientOrderId id = session.order(1, lots(5));
  CHECK(only<OrderFilled>(session.take(at(trade(id, "e1", lots(1)), "100", "-0.1"))).at(0).fee == Money::parse("-0.1"));
}

TEST_CASE("A fill that is reported two days after its order ended is booked") {
  Session session;
  const ClientOrderId id = session.order(1, lots(5));
  session.take(report(id, ExecutionType::canceled));
  session.order(2, lots(1));
  session.now = session.now + 2 * ns_per_day;
  session.order(3, lots(1));
  CHECK(has<OrderFilled>(session.take(trade(id, "e1", lots(1)))));
}

TEST_CASE("A refused cancel is not sent again by the next report") {
  Session session;
  const ClientOrderId id = session.order(1, lots(5));
  session.take(report(id, ExecutionType::accepted));
  REQUIRE(has<OrderCancelCommanded>(session.take(CancelRequested{batch(1)})));
  REQUIRE(has<OrderCancelRejected>(session.take(report(id, ExecutionType::cancel_rejected))));
  CHECK_FALSE(has<OrderCancelCommanded>(session.take(trade(id, "e1", lots(1)))));
}

TEST_CASE("A correction or bust also applies to the unbooked fractional lot of its trade") {
  WholeLotSession session;
  const ClientOrderId id = session.order(1, lots(20));
  session.take(at(trade(id, "e1", fractional_lots("10.5")), "100"));
  FillCorrected corrected;
  corrected.order = id;
  corrected.execution = ExecutionId("e1");
  corrected.quantity = lots(10);
  for (const std::int64_t price : {101, 102}) {
    corrected.price = dollars(price);
    session.take(corrected);
  }
  SECTION("corrected twice") {
    const OrderFilled fill = only<OrderFilled>(session.take(at(trade(id, "e2", fractional_lots("9.5")), "102"))).at(0);
    CHECK(fill.last_quantity == lots(10));
    CHECK(fill.last_price == dollars(102));
    CHECK(fill.fee == Money{});
  }
  SECTION("and then busted") {
    corrected.price.reset();
    session.take(corrected);
    Sums sums;
    sums.add(session.take(at(trade(id, "e2", fractional_lots("9.5")), "103")));
    CHECK(sums.filled == lots(9));
    CHECK(sums.unbooked == fractional_lots("0.5"));
    CHECK(sums.paid == notional(dollars(103), lots(9), 50));
  }
  CHECK(session.replayed().state().find(id)->odd.cost == session.at(id).odd.cost);
}

TEST_CASE("Trades without an id are deduplicated by time") {
  WholeLotSession session;
  const bool is_own_order = GENERATE(false, true);
  const ClientOrderId order = is_own_order ? session.order(1, lots(5)) : ClientOrderId("LIQUIDATION");
  ExecutionReported sold = trade(order, "", lots(3), {}, Side::sell);
  CHECK(only<ReportMismatched>(session.take(sold)).at(0).quantity == Quantity{});
  CHECK(session.take(sold).empty());
  sold.at = sold.at + 1;
  CHECK(has<ReportMismatched>(session.take(sold)));
}

TEST_CASE("A repeated trade of an order that was evicted from the session causes no drift") {
  WholeLotSession session;
  TradeReported paid;
  paid.trade = trade(session.order(1, lots(5)), "e1", lots(5));
  paid.execution = paid.trade.execution;
  paid.fee_asset = "BNB";
  paid.fee_amount = Money::parse("0.01");
  CHECK(has<OrderFilled>(session.take(paid.trade)));  // as the venue's records list it
  session.now = session.now + ns_per_s;
  session.order(2, lots(1));
  SECTION("evicted by age") {
    session.now = session.now + BrokerSession::dedupe_window_ns + 1;
    session.order(3, lots(1));
  }
  SECTION("evicted by the limit on closed orders") {
    for (std::uint64_t n = 3; n <= BrokerSession::closed_orders_max + 3; ++n)
      session.take(NetOrderRequested{batch(n), Side::buy, lots(1), 1});
  }
  REQUIRE(session.state().find(paid.trade.order) == nullptr);
  const auto all = only<ReportMismatched>(session.take(paid));
  REQUIRE(all.size() == 1);  // the fee in another asset is not reported
  const ReportMismatched& reported = all[0];
  CHECK(reported.rule == RuleId("UNKNOWN_ORDER"));
  CHECK(reported.quantity == Quantity{});
  CHECK(reported.fee == Money{});
}
