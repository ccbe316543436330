// Tests of the FIX adapter with fees, fills, rejects, short sales and positions, in the forms that the standard and real brokers
// use. The fixture's `desk` records the adapter's reports.
#include "tests/lib/fix/desk_and_broker.hpp"
#include "venues/doubtful_fills.hpp"

using namespace tally;

namespace {

FixReport fill_with(const std::vector<FixField>& more) {
  FixMessage message{"8", {{37, "V1"}, {17, "E1"}, {150, "F"}, {39, "1"}, {32, "40"}, {31, "500"}, {60, "20260105-15:00:00"}}};
  message.fields.insert(message.fields.end(), more.begin(), more.end());
  return read_fix_report(message, settings_to(1));
}

FixMessage without(FixMessage message, const std::vector<int>& tags) {
  std::erase_if(message.fields, [&](const FixField& field) { return std::ranges::count(tags, field.tag) > 0; });
  return message;
}

}  // namespace

TEST_CASE("A fee is an amount, an amount per unit, or a fraction of the notional") {
  struct Row {
    std::vector<FixField> fields;
    std::int64_t multiplier;
    const char* fee;
  };
  for (const Row& row :
       std::vector<Row>{{{{12, "1.5"}}, 1, "1.5"},
                        {{{12, "0.005"}, {13, "1"}}, 50, "0.2"},
                        {{{12, "0.001"}, {13, "2"}}, 1, "20"},
                        {{{12, "0.001"}, {13, "2"}}, 50, "1000"},
                        {{{137, "0.01"}, {138, "USD"}, {891, "1"}}, 1, "0.4"},
                        {{{137, "0.0000278"}, {891, "2"}, {137, "0.3"}, {891, "0"}, {137, "0.1"}}, 1, "0.956"}}) {
    CAPTURE(row.fee);
    FixReport report = fill_with(row.fields);
    compute_fees(report, row.multiplier);
    REQUIRE(report.fees.size() == 1);
    CHECK(report.fees[0].amount == Money::parse(row.fee));
  }
}

TEST_CASE("Fills with only CumQty and AvgPx are booked once each, at the prices that give the average") {
  DeskAndBroker fixture;
  fixture.begin();
  fixture.place("T1");
  const auto totals = [&](std::int64_t quantity, const char* average, const std::vector<int>& omitted) {
    FixMessage fill = without(fixture.broker.fill("T1", quantity, "0", false), omitted);
    fill.fields.insert(fill.fields.end(), {{6, average}, {12, "0.01"}, {13, "1"}});
    return fill;
  };
  const FixMessage first = totals(4, "10", {17, 31});
  const FixMessage overtaken = totals(1, "10.1", {17, 31});
  const FixMessage last = totals(5, "10.3000000000000007", {17, 31, 32});
  for (const FixMessage& fill : {first, first, last, overtaken, last}) fixture.broker.line.send(fill);
  CHECK(fixture.query_state().complete);
  const auto fills = fixture.desk.executions({});
  REQUIRE(fills.size() == 2);
  CHECK(fills[0].last_price == Price::whole(10));
  CHECK(fills[1].last_quantity == Quantity::whole(6));
  CHECK(fills[1].last_price == Price::parse("10.5"));
  CHECK(fills[1].fee == Money::parse("0.06"));
  fixture.check_consistency();
}

TEST_CASE("A fill without any price is not booked at zero") {
  DeskAndBroker fixture;
  fixture.begin();
  fixture.place("T1");
  fixture.broker.line.send(without(fixture.broker.fill("T1", 4, "10", false), {31}));
  CHECK_FALSE(fixture.query_state().complete);
  CHECK(fixture.desk.noted("REPORT_UNREADABLE") == 1);
  CHECK(fixture.desk.executions({}).empty());
}

TEST_CASE("A Reject that names only a sequence number ends its order, or its cancel") {
  DeskAndBroker fixture;
  fixture.broker.responds_to_status_requests = false;
  fixture.broker.responds_to_cancels = false;
  fixture.begin();
  const auto reject = [&](const char* type) { fixture.broker.line.send({"3", {{45, fixture.broker.newest(type).text(34)}}}); };
  const OrderCommanded open = fixture.place("T1");
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.reports(ExecutionType::accepted, "T1") == 1; }));
  reject("D");  // contradicts the acceptance
  fixture.adapter->cancel({open.order, open.batch.product, open.account}, fixture.desk.order("T1"));
  REQUIRE(fixture.desk.wait([&] { return fixture.broker.count_received("F") == 1; }));
  reject("F");
  fixture.broker.processes_orders = false;
  fixture.place("T2");
  reject("D");
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.reports(ExecutionType::rejected, "T2") == 1; }));
  CHECK(fixture.desk.reports(ExecutionType::cancel_rejected, "T1") == 1);
  CHECK_FALSE(fixture.desk.order("T1").closed);
}

TEST_CASE("A short sale has side 5, also in a cancel after a restart, and the sale of a long has side 2") {
  DeskAndBroker fixture;
  fixture.begin();
  fixture.place("T1");
  fixture.broker.fill("T1", 10, "10");
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.order("T1").closed; }));
  fixture.place("T2", 10, Side::sell);
  CHECK(fixture.broker.newest("D").text(54) == "2");
  const OrderCommanded sale = fixture.place("T3", 11, Side::sell);
  CHECK(fixture.broker.newest("D").text(54) == "5");
  fixture.stop();
  fixture.begin();
  fixture.adapter->cancel({sale.order, sale.batch.product, sale.account}, fixture.desk.order("T3"));
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.order("T3").closed; }));
  CHECK(fixture.broker.newest("F").text(54) == "5");

  FixSettings settings = settings_to(1);
  settings.products = {{ProductId("ES"), {"167=FUT"}}};
  CHECK_FALSE(FixOrders(settings, {{ProductId("ES"), "ES"}}).marks_short_sales(ProductId("ES")));
}

TEST_CASE("Positions count only if the broker's list is complete and current") {
  using State = FixPositionRequest::State;
  FixSettings settings = settings_to(1);
  settings.account = "A1";
  settings.products = {{ProductId("SPY"), {"167=CS"}}};
  const FixOrders orders(settings, {{ProductId("SPY"), "SPY"}});
  struct Row {
    const char* what;
    std::vector<std::vector<FixField>> reports;
    State state;
    std::int64_t position;
  };
  const std::vector<Row> rows{
      {"none", {{{728, "2"}}}, State::reported, 0},
      {"total", {{{727, "1"}, {55, "SPY"}, {703, "SOD"}, {704, "9"}, {703, "TOT"}, {704, "2"}, {705, "7"}}}, State::reported, -5},
      {"tickets", {{{55, "SPY"}, {704, "3"}}, {{55, "SPY"}, {704, "4"}}}, State::reported, 7},
      {"option", {{{727, "1"}, {55, "SPY"}, {167, "OPT"}, {704, "3"}}}, State::reported, 0},
      {"other account", {{{727, "1"}, {1, "A2"}, {55, "SPY"}, {704, "3"}}}, State::reported, 0},
      {"one of two", {{{727, "2"}, {55, "SPY"}, {704, "3"}}}, State::timed_out, 3},
      {"start of day", {{{727, "1"}, {55, "SPY"}, {703, "SOD"}, {704, "9"}}}, State::refused, 0},
      {"not authorized", {{{728, "3"}}}, State::refused, 0},
      {"silence", {}, State::timed_out, 0}};
  for (const Row& row : rows) {
    CAPTURE(row.what);
    FixPositionRequest request("P1", 5 * ns_per_s, {});
    request.on_message({"AP", {{710, "P0"}, {728, "2"}}}, orders, {});
    for (std::vector<FixField> fields : row.reports) {
      fields.push_back({710, "P1"});
      request.on_message({"AP", fields}, orders, {});
    }
    CHECK(request.state(Time{5 * ns_per_s}) == row.state);
    Quantity held;
    for (const VenuePosition& position : request.positions()) held += position.quantity;
    CHECK(held == Quantity::whole(row.position));
  }
}

TEST_CASE("A broker that never reports positions is unverified, and one that stops is incomplete") {
  DeskAndBroker fixture;
  fixture.broker.reports_positions = false;
  fixture.begin();
  const VenueStateReported state = fixture.query_state();
  CHECK(state.complete);
  CHECK(state.unverified);
  CHECK(fixture.query_state().unverified);
  CHECK(fixture.desk.noted("POSITIONS_UNVERIFIED") == 1);
  fixture.broker.reports_positions = true;
  REQUIRE(fixture.desk.wait([&] { return !fixture.query_state().unverified; }));
  fixture.broker.reports_positions = false;
  CHECK_FALSE(fixture.query_state().complete);
}

TEST_CASE("An order that the broker does not know ends only after the grace time, and only if the position has not moved") {
  DeskAndBroker fixture([](FixSettings& settings) { settings.grace_ms = 66'000; });  // the desk's orders are a minute old
  fixture.broker.processes_orders = false;
  fixture.begin();
  const OrderCommanded order = fixture.place("T1");
  const bool moves = GENERATE(false, true);
  if (moves) fixture.broker.book_external_trade("1", 10, false);
  const VenueStateReported state = fixture.query_state();
  CHECK(state.complete);
  CHECK(state.since > order.commanded_at);
  CHECK(listed_position(state.positions, order.batch.product) == Quantity{});
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.order("T1").closed || fixture.desk.noted("ORDER_UNKNOWN") > 0; }));
  CHECK(fixture.desk.now() - order.commanded_at >= 66 * ns_per_s);
  CHECK(fixture.desk.order("T1").closed != moves);
}
