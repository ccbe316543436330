// Tests of the I/O-free parts of external broker adapters: order flags, number formats, retry schedules, and the translation of
// fills and facts (corporate actions and payments).
#include <boost/json.hpp>

#include "node/broker/external/cancel_schedule.hpp"
#include "node/broker/external/report_translation.hpp"
#include "node/broker/external/state_schedule.hpp"
#include "tests/node/broker/in_process_desk.hpp"

using namespace tally;
using namespace tally::adapter_wire;

namespace {

template <class Read>
auto from_json(Read read, const std::string& text) {
  const boost::json::object object = boost::json::parse(text).as_object();
  return read(WireObject(object));
}

SymbolTable spot_symbols() {
  std::vector<BrokerProduct> products{{{}, "BTC/USDT"}, {{}, "BNB/USDT"}};
  products[0].defined.product = ProductId("BTC");
  products[1].defined.product = ProductId("BNB");
  SymbolTable symbols(products, "USDT");
  for (const char* base : {"BTC", "BNB"}) {
    WireInstrument instrument;
    instrument.base = base;
    instrument.symbol = instrument.base + "/USDT";
    symbols.update(instrument);
  }
  return symbols;
}

WireFill fill_with_fee(const char* amount, const char* currency) {
  return {"7", "1", "", "BTC/USDT", Side::buy, Quantity::whole(2), Price::whole(100), {1}, {{currency, Money::parse(amount)}}};
}

// The seconds at which a cancel is sent, if each gets this response. Without `listed`, no lookup of the order succeeds.
std::vector<int> cancel_times(const std::optional<AdapterError>& error, const std::optional<WireOrder>& listed) {
  CancelSchedule schedule;
  std::vector<int> times;
  for (int second = 0; second < 130; ++second) {
    const Time now{ns_per_day + second * ns_per_s};
    if (listed && second > 0) schedule.on_order_report(*listed, now);
    if (!schedule.is_due(now)) continue;
    times.push_back(second);
    schedule.on_cancel_sent(now);
    schedule.on_cancel_response(error);
  }
  return times;
}

}  // namespace

TEST_CASE("An order is reduce-only if it closes no more than the other open orders leave") {
  const auto desk = InProcessDesk::open();
  REQUIRE(desk->submit_request(order_of("buy", "10")).accepted);
  desk->node.say({trade_of("buy", "t-1", "10")});
  const auto sale = [](const char* id, const char* quantity) {
    OrderCommanded order = order_of(id, quantity);
    order.side = Side::sell;
    return order;
  };
  const auto flags = [&](const OrderCommanded& order) {
    const OrderFlags found = desk->node.flags(order);
    return std::string(found.reduce_only ? "reduce " : "") + (found.short_sale ? "short " : "") + found.closing.text();
  };
  CHECK(flags(order_of("more", "1")) == "0");
  CHECK(flags(sale("all", "10")) == "reduce 10");
  CHECK(flags(sale("cut", "10.000000007")) == "reduce 10.000000007");
  CHECK(flags(sale("reversal", "11")) == "short 10");
  REQUIRE(desk->submit_request(sale("part", "6")).accepted);
  CHECK(flags(sale("part", "6")) == "reduce 6");
  CHECK(flags(sale("rest", "5")) == "short 4");
  desk->node.say({trade_of("part", "t-2", "2", Side::sell)});
  CHECK(flags(sale("part", "6")) == "reduce 4");
}

TEST_CASE("An adapter's decimals are strings, and are rounded to the nearest unit") {
  const auto price = [](const std::string& value) {
    return from_json([](WireObject object) { return object.decimal<Price>("p").text(); }, "{\"p\":" + value + "}");
  };
  CHECK(price(R"("0.30000000000000004")") == "0.3");
  CHECK(price(R"("-1.9999999995")") == "-2");
  for (const char* invalid : {"1.5", "null", R"("")", R"("1e-7")", R"("0.0000000001e9")", R"("NaN")", R"("99999999999")"})
    CHECK_THROWS_AS(price(invalid), AdapterError);
}

TEST_CASE("A fill's fee is booked in the asset that paid it") {
  const auto reports = [](const char* amount, const char* currency) {
    return fill_reports(fill_with_fee(amount, currency), ClientOrderId("o"), spot_symbols());
  };
  CHECK(std::get<ExecutionReported>(reports("0.2", "USDT").at(0)).fee == Money::parse("0.2"));
  CHECK(std::get<TradeReported>(reports("0.002", "BTC").at(0)).kept == Quantity::parse("0.002"));
  CHECK(std::get<TradeReported>(reports("0.01", "BNB").at(0)).fee_product == ProductId("BNB"));
  CHECK(std::get<VenueFactReported>(reports("-0.001", "BTC").at(1)).quantity == Quantity::parse("0.001"));
}

TEST_CASE("The ids of fills are stable, and differ between symbols") {
  WireFill fill = fill_with_fee("0", "USDT");
  CHECK(execution_id(fill).text() == "BTC/USDT-7");
  fill.id = std::string(60, '7');
  const ExecutionId hashed = execution_id(fill);
  fill.symbol = "BNB/USDT";
  CHECK(execution_id(fill) != hashed);
  CHECK(venue_order_id("two words").text() == "#9af7dbb1e9a872e97dcde7f48590a634");
}

TEST_CASE("A fact about a symbol that is not configured becomes a cash break") {
  const auto report = [](const std::string& symbol) {
    const std::string json =
        R"({"id":"1","kind":"funding","time":"2026-01-05T08:00:00Z","amount":"-3","symbol":")" + symbol + "\"}";
    return fact_report(from_json(read_fact, json), {}, spot_symbols()).value();
  };
  CHECK(std::get<FactReported>(report("BTC/USDT")).fact->product == ProductId("BTC"));
  CHECK(std::get<VenueFactReported>(report("ETH/USDT")).amount == Money::whole(-3));
}

TEST_CASE("An adapter can report the period of interest, a borrow fee or a charge") {
  const std::string fields = GENERATE(R"("kind":"interest")", R"("kind":"fee")", R"("kind":"borrow_fee","symbol":"BTC/USDT")");
  const auto fact = [&](const std::string& start) -> AccountFact {
    const std::string json =
        R"({"id":"1","time":"2026-02-01T00:00:00Z","amount":"-3","period_start":)" + start + ',' + fields + '}';
    return *std::get<FactReported>(fact_report(from_json(read_fact, json), {}, spot_symbols()).value()).fact;
  };
  const AccountFact january = fact(R"("2026-01-01T00:00:00Z")");
  CHECK(january.period_from == january.effective_at + -31 * ns_per_day);
  CHECK_FALSE(fact("null").period_from);
  CHECK_THROWS(fact(R"("January")"));
}

TEST_CASE("Margin is short if a mark is within two per cent of its liquidation price") {
  WireAccount account;
  account.positions.push_back({"BTC/USDT", Quantity::whole(-1), {}, Price::whole(100), Price::parse("102.01")});
  CHECK(margin_shortfall(account).empty());
  account.positions[0].liquidation_price = Price::whole(102);
  CHECK_FALSE(margin_shortfall(account).empty());
}

TEST_CASE("An accepted cancel is repeated only if it may have been lost") {
  WireOrder pending;
  pending.cancel_pending = true;
  CHECK(cancel_times({}, pending) == std::vector{0});
  CHECK(cancel_times({}, WireOrder{}) == std::vector{0, 15, 45, 105});
  CHECK(cancel_times({}, {}) == std::vector{0, 60, 120});
  CHECK(cancel_times(AdapterError(AdapterError::Code::unknown, "timeout"), pending) == std::vector{0});
}

TEST_CASE("A cancel that failed is repeated after a pause that depends on the failure") {
  CHECK(cancel_times(AdapterError(AdapterError::Code::rejected, "no"), WireOrder{}) == std::vector{0, 2, 6, 14, 30, 62, 122});
  CHECK(cancel_times(AdapterError(AdapterError::Code::unknown, "timeout"), {}).at(20) == 40);
  AdapterError limited(AdapterError::Code::rate_limited, "429");
  limited.retry_after = std::chrono::seconds(5);
  CHECK(cancel_times(limited, {}).at(2) == 10);
  limited.retry_after = std::chrono::hours(1);
  CHECK(cancel_times(limited, {}).at(2) == 30);
}

TEST_CASE("A cancel without a response waits like an accepted one, but not for a clock that was set back") {
  CancelSchedule schedule;
  const Time sent{ns_per_day};
  schedule.on_cancel_sent(sent);
  CHECK_FALSE(schedule.is_due(sent + 14 * ns_per_s));
  CHECK(schedule.is_due(sent + 15 * ns_per_s));
  CHECK(schedule.is_due(sent + -3'600 * ns_per_s));
}

TEST_CASE("A failed reconciliation is retried when orders pause, so that it does not use up their rate limit") {
  const auto at = [](std::int64_t seconds) { return Time{(100 + seconds) * ns_per_s}; };
  StateSchedule states;
  REQUIRE(states.is_due(at(0), 1));
  states.take_attempt(at(0), false);
  for (std::uint64_t second = 1; second < 15; ++second)
    CHECK_FALSE(states.is_due(at(static_cast<std::int64_t>(second)), 1 + second));
  CHECK(states.is_due(at(15), 16));  // orders that never pause must not prevent it
  states.take_attempt(at(15), false);
  CHECK_FALSE(states.is_due(at(17), 16));
  CHECK(states.is_due(at(18), 16));
  CHECK(states.is_due(at(-50), 17));  // the clock was set back
  states.take_attempt(at(18), true);
  CHECK(states.is_due(at(18), 18));
}
