// Tests of encoding Binance requests and decoding responses, without a socket.
#include "venues/binance_spot/placement_result.hpp"
#include "venues/binance_spot/instrument.hpp"
#include "venues/binance_spot/weight_limiter.hpp"
#include "venues/binance_spot/reports.hpp"
#include "venues/binance_spot/requests.hpp"
#include "tests/lib/binance_spot/rig.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using namespace tally::binance_spot;

namespace {

Reply refusal(unsigned status, std::int64_t code, std::string text = {}) {
  Reply reply;
  reply.status = status;
  reply.code = code;
  reply.text = std::move(text);
  return reply;
}

TradeSeen trade_with_fee(const std::string& fee, const std::string& asset) {
  return {"BTCUSDT", 77, 1'001, Side::buy, Quantity::parse("0.5"), Price::whole(50'000), Money::parse(fee), asset, {}};
}

}  // namespace

TEST_CASE("WebSocket and REST requests have the same parameters, and the REST signature covers the encoded query") {
  const OrderCommanded order = test::order_of("TABC", Side::sell, "0.25", "51000.5");
  const Request request = place(order, "TABC_2", Quantity::parse("0.1"), "BTCUSDT", SelfTrade::expire_both);
  CHECK(frame(7, request, {1'760'000'000'123, 5'000}) ==
        R"({"id":"7","method":"order.place","params":{"symbol":"BTCUSDT","side":"SELL","type":"LIMIT","quantity":"0.1",)"
        R"("newClientOrderId":"TABC_2","newOrderRespType":"RESULT","selfTradePreventionMode":"EXPIRE_BOTH","price":"51000.5",)"
        R"("timeInForce":"GTC","recvWindow":5000,"timestamp":1760000000123}})");
  std::string signed_text;
  const ApiKey key{"name1", [&](std::string_view text) {
                     signed_text = text;
                     return std::string("a+b/c=");
                   }};
  const HttpRequest rest_request = http(status_by_client_id("\xE5\xB8\x81USDT", "TABC"), key, {5, 6});
  CHECK(signed_text == "symbol=%E5%B8%81USDT&origClientOrderId=TABC&recvWindow=6&timestamp=5");  // encoded first, then signed
  CHECK(rest_request.target == "/api/v3/order?" + signed_text + "&signature=a%2Bb%2Fc%3D");
  CHECK(rest_request.verb == "GET");
  CHECK(rest_request.key_name == "name1");
  CHECK(http(instrument("BTCUSDT"), key, {}).key_name.empty());
  CHECK(logon_frame(1, key, {5, 6}) ==
        R"({"id":"1","method":"session.logon","params":{"apiKey":"name1","recvWindow":6,"timestamp":5,"signature":"a+b/c="}})");
  CHECK(signed_text == "apiKey=name1&recvWindow=6&timestamp=5");
}

TEST_CASE("An order that the venue does not support is refused locally") {
  OrderCommanded order = test::order_of("T1", Side::buy, "1");
  CHECK(cannot_place(order).empty());
  order.time_in_force = TimeInForce::day;
  CHECK_FALSE(cannot_place(order).empty());
  order.time_in_force = TimeInForce::whole_or_none;
  CHECK_FALSE(cannot_place(order).empty());
  order.type = OrderType::stop;
  order.time_in_force = TimeInForce::until_cancelled;
  CHECK_FALSE(cannot_place(order).empty());
}

TEST_CASE("Each response status and error code maps to the right order outcome") {
  struct Row {
    unsigned status;
    std::int64_t code;
    const char* text;
    PlacementResult fate;
  };
  for (const Row& row :
       {Row{400, -1013, "Filter failure: NOTIONAL", PlacementResult::never_arrived},
        Row{400, -1021, "", PlacementResult::never_arrived}, Row{400, -1022, "", PlacementResult::refused},
        Row{400, -1102, "", PlacementResult::refused}, Row{400, -1111, "", PlacementResult::refused},
        Row{400, -2014, "", PlacementResult::refused}, Row{401, -2015, "", PlacementResult::refused},
        Row{400, -1015, "Too many new orders.", PlacementResult::refused},
        Row{400, -2010, "Account has insufficient balance for requested action.", PlacementResult::refused},
        Row{400, -2010, "Duplicate order sent.", PlacementResult::in_doubt}, Row{400, -1006, "", PlacementResult::in_doubt},
        Row{400, -1007, "", PlacementResult::in_doubt}, Row{400, -1000, "", PlacementResult::in_doubt},
        Row{400, -1001, "", PlacementResult::in_doubt}, Row{503, -1008, "", PlacementResult::in_doubt},
        Row{500, -2010, "whatever it says", PlacementResult::in_doubt}, Row{429, -1003, "", PlacementResult::in_doubt},
        Row{0, 0, "no answer in time", PlacementResult::in_doubt},
        Row{400, -9999, "a code of tomorrow", PlacementResult::in_doubt}}) {
    CAPTURE(row.status, row.code, row.text);
    CHECK(classify_placement_error(refusal(row.status, row.code, row.text)) == row.fate);
  }
}

TEST_CASE("Queries stay within our share of the request weight, and obey the venue's retry times") {
  WeightLimiter limiter(100);
  const Time now{1'760'000'040 * ns_per_s};
  CHECK(limiter.take(80, now));
  CHECK_FALSE(limiter.take(40, now));
  CHECK(limiter.take(40, now + 60 * ns_per_s));
  Reply others = refusal(200, 0);
  others.weight = WeightUsed{99, 6'000};  // used by other clients at this IP address
  CHECK_FALSE(limiter.heard(others, now + 60 * ns_per_s));
  CHECK_FALSE(limiter.take(4, now + 60 * ns_per_s));
  Reply ban = refusal(418, -1003);
  ban.retry_at_ms = (now + 1'000 * ns_per_s).ns / ns_per_ms;
  CHECK(limiter.heard(ban, now));
  CHECK(limiter.paused(now + 999 * ns_per_s));
  CHECK_FALSE(limiter.take(1, now + 999 * ns_per_s));
  CHECK(limiter.take(1, now + 1'000 * ns_per_s));
  CHECK(limiter.heard(refusal(429, -1003), now + 1'000 * ns_per_s));  // without a retry time, the pause is one minute
  CHECK(limiter.paused(now + 1'059 * ns_per_s));
}

TEST_CASE("A cancel's event names the order that it ended, and self-trade prevention ends one as expired") {
  const std::string reported =
      R"({"subscriptionId":0,"event":{"e":"executionReport","E":1,"s":"BTCUSDT","c":"other","C":"TABC","S":"BUY","o":"LIMIT",)"
      R"("q":"1.0","p":"5","x":"CANCELED","X":"EXPIRED_IN_MATCH","r":"NONE","i":9,"l":"0","z":"0.5","L":"0","n":"0","N":null,)"
      R"("T":2,"t":-1}})";
  const ParsedFrame word = read_frame(reported);
  const OrderEvent& event = std::get<OrderEvent>(word);
  CHECK(event.order.name == "TABC");
  CHECK(event.order.standing == SpotOrderStatus::expired);
  CHECK(event.order.executed == Quantity::parse("0.5"));
  CHECK_FALSE(event.trade);
  CHECK(std::get<Notice>(read_frame(R"({"event":{"e":"serverShutdown","E":1}})")) == Notice::ends_soon);
  CHECK_THROWS(read_frame("{\"id\":"));
  CHECK(read_body({502, "<html>", 0, 0}, {}).text == "HTTP 502");
}

TEST_CASE("A fee is booked in its own asset") {
  const Market market{ProductId("BTC-USDT"), "BTCUSDT", "BTC"};
  const auto reported = [&](const std::string& fee, const std::string& asset) {
    return trade_report(trade_with_fee(fee, asset), ClientOrderId("T1"), market, "USDT", AccountId("demo"));
  };
  const auto in_kind = std::get<TradeReported>(reported("0.0005", "BTC"));
  CHECK(in_kind.kept == Quantity::parse("0.0005"));
  CHECK(in_kind.trade.fee == Money{});
  CHECK(in_kind.execution == ExecutionId("BTCUSDT-77"));
  CHECK(std::get<ExecutionReported>(reported("25", "USDT")).fee == Money::whole(25));
  const auto other = std::get<TradeReported>(reported("0.01", "BNB"));
  CHECK(other.fee_asset == "BNB");
  CHECK(other.fee_amount == Money::parse("0.01"));
  CHECK(other.kept == Quantity{});
}

TEST_CASE("A non-ASCII symbol gets distinct execution ids") {
  const ExecutionId one = execution_of("\xE5\xB8\x81\xE5\xAE\x89USDT", 123'456'789'012);
  CHECK(one != execution_of("\xE5\xB8\x81\xE5\xAE\x89USDT", 123'456'789'013));
  CHECK(one.text().ends_with("-123456789012"));
}
