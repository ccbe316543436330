// The webhook reads what charting sites send, ignores duplicates, and never drops a change of direction.
#include "app/gateway/api/webhook_alert.hpp"

#include "node/client/unreadable_ratio.hpp"
#include "tests/app/gateway/running_console.hpp"

using namespace tally;

namespace {

WebhookAlert alert_of(const std::string& fields) { return parse_alert(boost::json::parse(R"({"product":"P",)" + fields + "}")); }

// Feeds alerts to key_for_alert as the webhook does, with a stand-in for the account.
struct SignalHistory {
  std::vector<SignalRow> rows;  // newest first
  Time now{1'700'000'040 * ns_per_s};

  // Whether the alert became a new signal.
  bool send(const std::string& key, std::int8_t direction) {
    SignalRow row;
    row.direction = {direction};
    row.key = key_for_alert({"P", row.direction, key, {}}, rows, now);
    if (const auto earlier_signal = std::ranges::find(rows, row.key, &SignalRow::key); earlier_signal != rows.end()) {
      CHECK(earlier_signal->direction == row.direction);  // or else the account would deny it
      return false;
    }
    row.offset = rows.size() + 1;
    rows.insert(rows.begin(), row);
    return true;
  }
};

}  // namespace

TEST_CASE("An alert's direction is read in any letter case, and the market position takes precedence over the order's side") {
  const std::vector<std::pair<const char*, int>> rows{
      {R"("action":"BUY")", 1},
      {R"("Action":" Sell ")", 0},
      {R"("market_position":"sell")", 0},
      {R"("action":"sell","prev_market_position":"flat")", 0},
      {R"("action":"sell","prev_market_position":"long")", 0},
      {R"("action":"buy","prev_market_position":"short")", 0},
      {R"("action":"buy","prev_market_position":"flat")", 1},
      {R"("action":"Close","price":101.5,"comment":{"a":[1]})", 0},
      {R"("action":-1)", -1},
      {R"("action":1.0)", 1},
      {R"("action":"0")", 0},
      {R"("market_position":"short")", -1},
      {R"("action":"sell","market_position":"flat")", 0},
      {R"("action":"buy","marketPosition":"short")", -1},
      {R"("action":"sell","strategy.market_position":"long")", 1},
      {R"("strategy":{"order_action":"sell","market_position":"flat"})", 0},
  };
  for (const auto& [fields, direction] : rows) {
    CAPTURE(fields);
    CHECK(alert_of(fields).direction.value == direction);
  }
}

TEST_CASE("An alert may carry numbers, and a bad stop ratio does not block an exit") {
  CHECK(alert_of(R"("action":"buy","key":1704186000000)").key == "1704186000000");
  CHECK(alert_of(R"("action":"buy","stop_loss_ratio":0.02)").stop_loss_ratio == Ratio::parse("0.02"));
  CHECK(alert_of(R"("action":"buy","stop_loss_ratio":"0.0123456789012345")").stop_loss_ratio == Ratio::parse("0.012345679"));
  CHECK(alert_of(R"("action":"buy","stop_loss_ratio":5e-5)").stop_loss_ratio == Ratio::parse("0.00005"));
  CHECK_FALSE(alert_of(R"("action":"buy","stop_loss_ratio":null)").stop_loss_ratio);
  CHECK_FALSE(alert_of(R"("action":"buy","stop_loss_ratio":"NaN")").stop_loss_ratio);
  CHECK_FALSE(alert_of(R"("action":"flat","stop_loss_ratio":"nonsense")").stop_loss_ratio);
}

TEST_CASE("An unreadable stop ratio is noted, even if it is not JSON, and the rest of the alert is kept") {
  for (const std::string ratio :
       {R"("0,02")", "1e300", R"("{{plot_0}}")", "[1]", "NaN", "{{plot_0}}", R"("{{plot("a, b")}}")", "0,02", ""})
    for (const std::string rest : {"}", R"(, "key":"k"})"}) {
      CAPTURE(ratio, rest);
      const WebhookAlert alert =
          parse_alert(parse_signal_text((R"({"product":"P","action":"short","stop_loss_ratio":)" + ratio).append(rest)));
      CHECK(alert.direction.value == -1);
      CHECK(alert.key.empty() == (rest == "}"));
      CHECK(alert.stop_loss_ratio == unreadable_stop_ratio);
      CHECK_THAT(alert.ratio_error, ContainsSubstring("stop_loss_ratio"));
    }
  for (const char* text : {R"({"action":sell,"stop_loss_ratio":NaN})", R"({"stop_loss_ratio":{{)", R"({"stop_loss_ratio":1,)"})
    CHECK_THROWS(parse_signal_text(text));
}

TEST_CASE("A late retry of a reversal with a bad stop ratio keeps the key of its exit") {
  std::vector<SignalRow> history(2);
  history[0].key = IdempotencyKey("bar-3");
  history[0].direction = {1};
  history[1].key = IdempotencyKey("bar-2");
  CHECK(key_for_alert(alert_of(R"("action":"short","key":"bar-2","stop_loss_ratio":-0.02)"), history, {}).text() == "bar-2");
}

TEST_CASE("An alert that cannot be understood is refused with a remedy") {
  CHECK_THROWS_WITH(alert_of(R"("action":"hold")"), ContainsSubstring("to go long"));
  CHECK_THROWS_WITH(alert_of(R"("action":0.5)"), ContainsSubstring("to go long"));
  CHECK_THROWS_WITH(alert_of(R"("side":"buy")"), ContainsSubstring("market_position"));
  CHECK_THROWS_WITH(alert_of(R"("action":"{{strategy.market_position}}")"), ContainsSubstring("placeholder"));
  CHECK_THROWS_AS(parse_alert(boost::json::array{}), BadRequest);
}

TEST_CASE("Under one key, every change of direction is a new signal and every repetition is not") {
  for (const std::string& key : {std::string(), std::string("2024-01-02T09:00:00Z"), std::string("with a space"),
                                 std::string(55, 'k'), std::string(200, 'k')})
    for (int sequence = 0; sequence < 3 * 3 * 3 * 3 * 3; ++sequence) {
      CAPTURE(key, sequence);
      SignalHistory history;
      int previous = 2;
      for (int rest = sequence, step = 0; step < 5; rest /= 3, ++step) {
        const auto direction = static_cast<std::int8_t>(rest % 3 - 1);
        REQUIRE(history.send(key, direction) == (direction != previous));
        previous = rest % 3 - 1;
      }
    }
}

TEST_CASE("A late retry of an earlier bar's alert is ignored, but an alert without a key never counts as one") {
  SignalHistory history;
  CHECK(history.send("bar-1", 1));
  CHECK(history.rows.front().key.text() == "bar-1");
  CHECK(history.send("bar-2", 0));
  CHECK_FALSE(history.send("bar-1", 1));
  CHECK(history.send("bar-1", -1));
  CHECK(history.send("", 1));
  CHECK(history.send("bar-3", 0));
  CHECK(history.send("", 1));
  history.now = history.now + 60 * ns_per_s;
  CHECK(history.send("", 1));
}

TEST_CASE("A repeated sell without a key is a duplicate, even if the minute has just ended") {
  const WebhookAlert sale = alert_of(R"("action":"sell")");
  const Time minute_end{1'700'000'040 * ns_per_s};
  std::vector<SignalRow> history(1);
  history[0].offset = 7;
  history[0].key = key_for_alert(sale, {}, minute_end + -ns_per_s);
  CHECK(key_for_alert(sale, history, minute_end + 4 * ns_per_s) == history[0].key);
  CHECK(key_for_alert(sale, history, minute_end + 59 * ns_per_s) != history[0].key);
}

TEST_CASE("Long, flat and long again within one bar reach the account as three signals") {
  RunningConsole console;
  console.story.minute("42000", "475");
  const std::string token = console.token("charts", Role::provider, "trend");
  console.catch_up(token);
  const auto repeated = [&](const std::string& position) {
    const HttpReply reply =
        console.send_request("POST", "/v1/hooks/demo", "",
                             R"({"token":")" + token + R"(","product":"btc-usd","key":"2024-01-02T09:00:00Z",)" +
                                 R"("stop_loss_ratio":0.02,"exchange":"X","action":")" + position + "\"}");
    REQUIRE(reply.status == 200);
    return reply.json().at("repeated").as_bool();
  };
  CHECK_FALSE(repeated("long"));
  CHECK_FALSE(repeated("flat"));
  CHECK(repeated("FLAT"));
  CHECK_FALSE(repeated("long"));
  CHECK(repeated("long"));
  const boost::json::array signals = console.get("/v1/accounts/demo/signals", token).json().at("rows").as_array();
  REQUIRE(signals.size() == 3);
  CHECK(signals[0].at("direction") == 1);
  CHECK(signals[0].at("product") == "BTC-USD");
  CHECK(signals[1].at("direction") == 0);
}
