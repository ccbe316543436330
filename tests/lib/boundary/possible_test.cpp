// Tests of the plausibility checks on external input. Each table row changes a valid message and gives the expected rule code.
#include "market/boundary/possible.hpp"

#include <functional>

#include "tests/support/catch.hpp"

using namespace tally;
using boundary::Context;

namespace {

constexpr Time machine_clock_now{1'760'000'000 * ns_per_s};

ProductDefined product(const char* name, bool negative_prices) {
  ProductDefined defined;
  defined.product = ProductId(name);
  defined.negative_prices = negative_prices;
  return defined;
}
const std::vector<ProductDefined> products{product("SPY", false), product("OIL", true)};
const Context default_validation_context{products, machine_clock_now};

Price price(const char* text) { return Price::parse(text); }

BarObserved bar(const char* of = "SPY") {
  return {ProductId(of),
          price("100"),
          price("102"),
          price("99"),
          price("101"),
          Quantity::whole(5'000),
          machine_clock_now + -60 * ns_per_s,
          machine_clock_now};
}

ExecutionReported trade(const char* of = "SPY") {
  ExecutionReported report;
  report.order = ClientOrderId("T1");
  report.execution = ExecutionId("x-1");
  report.type = ExecutionType::trade;
  report.product = ProductId(of);
  report.last_quantity = report.cumulative_quantity = Quantity::whole(250);
  report.last_price = price("100");
  report.fee = Money::whole(1);
  report.at = machine_clock_now;
  return report;
}

template <class Fact>
struct Row {
  const char* rule;  // empty if the message is valid
  std::function<void(Fact&)> change;
};

std::string rule_of(const std::optional<boundary::Refusal>& refusal) { return refusal ? std::string(refusal->rule.text()) : ""; }

}  // namespace

TEST_CASE("An impossible bar is refused with its cause") {
  const Row<BarObserved> rows[] = {
      {"", [](auto&) {}},
      {"", [](auto& b) { b.volume = {}; }},
      {"", [](auto& b) { b.open = b.high = b.low = b.close = price("0.000000001"); }},
      {"", [](auto& b) { b.volume = Quantity::whole(900'000'000'000'000); }},  // a coin with a tiny price
      {"", [](auto& b) { b.closed_at = machine_clock_now + boundary::skew_ns; }},
      {"IMPOSSIBLE_TIME", [](auto& b) { b.closed_at = machine_clock_now + boundary::skew_ns + 1; }},
      {"IMPOSSIBLE_TIME", [](auto& b) { b.closed_at = machine_clock_now + 73 * 365 * ns_per_day; }},
      {"IMPOSSIBLE_TIME", [](auto& b) { b.opened_at = b.closed_at; }},
      {"IMPOSSIBLE_PRICE", [](auto& b) { b.low = {}; }},
      {"IMPOSSIBLE_PRICE", [](auto& b) { b.open = b.high = b.low = b.close = price("-100"); }},
      {"IMPOSSIBLE_BAR", [](auto& b) { b.high = price("100.5"); }},
      {"IMPOSSIBLE_BAR", [](auto& b) { b.high = price("98"); }},
      {"IMPOSSIBLE_BAR", [](auto& b) { b.low = price("100.5"); }},
      {"IMPOSSIBLE_QUANTITY", [](auto& b) { b.volume = Quantity::whole(-1); }},
      {"IMPOSSIBLE_QUANTITY", [](auto& b) { b.volume = boundary::quantity_max + Quantity::whole(1); }},
  };
  for (const auto& row : rows) {
    BarObserved changed = bar();
    row.change(changed);
    INFO(row.rule << " " << changed.low.text() << " " << changed.high.text());
    CHECK(rule_of(boundary::refusal(changed, default_validation_context)) == row.rule);
  }
}

TEST_CASE("Oil may have zero or negative prices, and the bar of an unknown product is checked only for consistency") {
  for (const char* const of : {"OIL", "SOMETHING"}) {
    BarObserved below = bar(of);
    below.open = price("-5.1");
    below.high = price("0");
    below.low = price("-37.63");
    below.close = price("-13.1");
    CHECK_FALSE(boundary::refusal(below, default_validation_context));
    below.high = price("-20");
    CHECK(rule_of(boundary::refusal(below, default_validation_context)) == "IMPOSSIBLE_BAR");
  }
  CHECK_FALSE(boundary::refusal(
      [] {
        ExecutionReported sold = trade("OIL");
        sold.last_price = price("-13.1");
        return sold;
      }(),
      default_validation_context));
}

TEST_CASE("An impossible trade is refused, but a plausible trade that matches no order is accepted") {
  const Row<ExecutionReported> rows[] = {
      {"", [](auto&) {}},
      {"", [](auto& t) { t.last_quantity = Quantity::parse("0.5"); }},  // half a lot
      {"", [](auto& t) { t.leaves_quantity = Quantity::whole(-50); }},  // more than was ordered
      {"", [](auto& t) { t.order = ClientOrderId("unknown"); }},
      {"", [](auto& t) { t.product = ProductId("LIQUIDATED"); }},
      {"", [](auto& t) { t.fee = Money::whole(-3); }},  // a rebate
      {"", [](auto& t) { t.execution = {}; }},
      {"",
       [](auto& t) {
         t.type = ExecutionType::canceled;
         t.last_price = {};
         t.last_quantity = {};
       }},
      {"IMPOSSIBLE_PRICE", [](auto& t) { t.last_price = price("-100"); }},
      {"IMPOSSIBLE_PRICE", [](auto& t) { t.last_price = {}; }},
      {"IMPOSSIBLE_QUANTITY", [](auto& t) { t.last_quantity = {}; }},
      {"IMPOSSIBLE_QUANTITY", [](auto& t) { t.last_quantity = Quantity::whole(-1); }},
      {"IMPOSSIBLE_QUANTITY", [](auto& t) { t.cumulative_quantity = boundary::quantity_max + Quantity::whole(1); }},
      {"IMPOSSIBLE_AMOUNT", [](auto& t) { t.fee = boundary::amount_max + Money::whole(1); }},
      {"IMPOSSIBLE_AMOUNT", [](auto& t) { t.last_quantity = boundary::quantity_max; }},
  };
  for (const auto& row : rows) {
    ExecutionReported changed = trade();
    row.change(changed);
    INFO(row.rule << " " << changed.last_quantity.text() << " at " << changed.last_price.text());
    CHECK(rule_of(boundary::refusal(changed, default_validation_context)) == row.rule);
  }
  ExecutionReported unnamed = trade();
  unnamed.product = {};
  unnamed.last_price = price("-1");
  CHECK_FALSE(boundary::refusal(unnamed, default_validation_context));  // the product could be OIL, which allows negative prices
  CHECK(boundary::refusal(unnamed, Context{{products.data(), 1}, machine_clock_now}));
}

TEST_CASE("A trade with a future timestamp is given the current time") {
  ExecutionReported late = trade();
  late.at = machine_clock_now + 73 * 365 * ns_per_day;
  Message incoming = late;
  const Time now{1'700'000'000 * ns_per_s};
  const auto validated = boundary::validate(incoming, default_validation_context, now);
  CHECK(validated.goes_on);
  REQUIRE(validated.refused.size() == 1);
  CHECK(validated.refused[0].rule == RuleId("IMPOSSIBLE_TIME"));
  CHECK(validated.refused[0].subject == "x-1");
  CHECK(std::get<ExecutionReported>(incoming).at == now);
}

TEST_CASE("A venue cannot send deposits, or reports for another account") {
  const Context own_account{products, machine_clock_now, AccountId("demo")};
  Message deposit = DepositFunds{IdempotencyKey("k"), InvestorId("ann"), Money::whole(5)};
  CHECK_FALSE(boundary::validate(deposit, own_account, machine_clock_now).goes_on);
  ExecutionReported report = trade();
  report.account = AccountId("other");
  Message other = report;
  CHECK_FALSE(boundary::validate(other, own_account, machine_clock_now).goes_on);
  CHECK(boundary::validate(other, own_account, machine_clock_now).refused.at(0).rule == RuleId("IMPOSSIBLE_REPORT"));
  report.account = AccountId("demo");
  Message own = report;
  CHECK(boundary::validate(own, own_account, machine_clock_now).goes_on);
}

TEST_CASE("Only the impossible rows are removed from a venue's state report") {
  VenueStateReported state;
  state.complete = true;
  state.executions = {trade(), trade(), trade()};
  state.executions[1].last_price = price("-100");
  state.executions[1].execution = ExecutionId("x-2");
  state.positions = {{ProductId("SPY"), Quantity::whole(750)}};
  Message incoming = state;
  const auto validated = boundary::validate(incoming, default_validation_context, machine_clock_now);
  CHECK(validated.goes_on);
  REQUIRE(validated.refused.size() == 1);
  CHECK(validated.refused[0].subject == "x-2");
  const auto& filtered_state = std::get<VenueStateReported>(incoming);
  CHECK(filtered_state.complete);
  REQUIRE(filtered_state.executions.size() == 2);
  CHECK(filtered_state.executions[1].execution == ExecutionId("x-1"));
  CHECK(filtered_state.positions.size() == 1);

  state.positions[0].quantity = boundary::quantity_max + Quantity::whole(1);
  incoming = state;
  CHECK(boundary::validate(incoming, default_validation_context, machine_clock_now).refused.size() == 2);
  CHECK_FALSE(std::get<VenueStateReported>(incoming).complete);  // the position is now unknown
}

TEST_CASE("An operator's price is validated like any other") {
  CorrectFill correction;
  correction.fill.batch.product = ProductId("SPY");
  CHECK_FALSE(boundary::refusal(Message(correction), default_validation_context));  // a bust
  correction.price = price("-1");
  CHECK(rule_of(boundary::refusal(Message(correction), default_validation_context)) == "IMPOSSIBLE_PRICE");
  ResolveDrift drift;
  drift.price = price("-1");
  CHECK_FALSE(
      boundary::refusal(Message(drift), default_validation_context));  // the product could be OIL, which allows negative prices
  CHECK(boundary::refusal(Message(drift), Context{{products.data(), 1}, machine_clock_now}));
  Context with_drifts = default_validation_context;
  with_drifts.drifted = [](std::uint64_t number) { return ProductId(number == 1 ? "SPY" : "OIL"); };
  drift.drift = 1;
  CHECK(rule_of(boundary::refusal(Message(drift), with_drifts)) == "IMPOSSIBLE_PRICE");
  drift.drift = 2;
  CHECK_FALSE(boundary::refusal(Message(drift), with_drifts));
  correction.fill.batch.product = ProductId("OIL");
  CHECK_FALSE(boundary::refusal(Message(correction), default_validation_context));
}

TEST_CASE("A tick is validated like a bar, by its time, its price and the resulting position value") {
  Context books = default_validation_context;
  books.held = [](ProductId) { return Quantity::whole(714'285'714'285'714); };
  books.last = [](ProductId) { return std::optional(price("0.000000007")); };
  const Row<MarkCaptured> rows[] = {
      {"", [](auto&) {}},
      {"", [](auto& m) { m.at = machine_clock_now + boundary::skew_ns; }},
      {"IMPOSSIBLE_TIME", [](auto& m) { m.at = machine_clock_now + boundary::skew_ns + 1; }},
      {"IMPOSSIBLE_PRICE", [](auto& m) { m.price = {}; }},
      {"IMPOSSIBLE_AMOUNT", [](auto& m) { m.price = price("1704067200"); }},
  };
  for (const auto& row : rows) {
    MarkCaptured mark{ProductId("SPY"), price("0.000000008"), "tape", machine_clock_now, {}};
    row.change(mark);
    CAPTURE(row.rule, mark.price.text());
    CHECK(rule_of(boundary::refusal(mark, books)) == row.rule);
    MidPriceCaptured top;
    top.product = mark.product;
    top.state = BookState::two_sided;
    top.mid = mark.price;
    top.at = mark.at;
    CHECK(rule_of(boundary::refusal(top, books)) == row.rule);
    top.state = BookState::missing;  // the mid of a missing book is never used
    CHECK(rule_of(boundary::refusal(top, books)) == (std::string_view(row.rule) == "IMPOSSIBLE_TIME" ? row.rule : ""));
  }
}

TEST_CASE("A price that would overflow the value of a fill or a position is refused") {
  CorrectFill correction;
  correction.fill.batch.product = ProductId("SPY");
  correction.fill.quantity = Quantity::whole(-714'285'714'285'714);
  correction.price = price("0.000000008");
  CHECK_FALSE(boundary::refusal(Message(correction), default_validation_context));
  correction.price = price("1704067200");
  CHECK(rule_of(boundary::refusal(Message(correction), default_validation_context)) == "IMPOSSIBLE_AMOUNT");

  BarObserved wrong = bar();
  wrong.open = wrong.high = wrong.low = wrong.close = price("1704067200");
  CHECK_FALSE(boundary::refusal(wrong, default_validation_context));  // this context has no positions
  Quantity held = Quantity::whole(714'285'714'285'714);
  int position_lookups = 0;
  Context books = default_validation_context;
  books.held = [&](ProductId) { return ++position_lookups, held; };
  books.last = [](ProductId) { return std::optional(price("0.000000007")); };
  CHECK(rule_of(boundary::refusal(wrong, books)) == "IMPOSSIBLE_AMOUNT");
  ExecutionReported one = trade();  // a small trade's price also revalues the whole position
  one.last_quantity = Quantity::whole(1);
  one.last_price = wrong.close;
  CHECK(rule_of(boundary::refusal(one, books)) == "IMPOSSIBLE_AMOUNT");
  held = Quantity::whole(100);
  CHECK_FALSE(boundary::refusal(wrong, books));  // a large price move alone is no reason to refuse
  wrong.open = wrong.high = wrong.low = wrong.close = price("0.000000008");
  CHECK_FALSE(boundary::refusal(wrong, books));
  CHECK(position_lookups == 4);  // a price near the last one needs no lookup
}
