// Tests of webhook delivery alerts. A lost signal with a known token always raises an alert, and an unknown token never does.
#include "app/gateway/api/signal_deliveries.hpp"

#include "files/wall_time.hpp"
#include "app/gateway/api/webhook_alert.hpp"
#include "node/operations/token_watch.hpp"
#include "tests/app/gateway/running_console.hpp"

using namespace tally;

namespace {

struct Provider : RunningConsole {
  Provider() {
    story.minute("42000", "475");
    story.deposit("ann", "10000");
    story.subscribe("ann-btc", "ann", "trend", "BTC-USD", "8000");
    catch_up(pat);
  }

  void enter() {
    story.signal("trend", "BTC-USD", 1);
    for (int bar = 0; bar < 3; ++bar) story.minute("42000", "475");  // the netting window ends, and the order fills
  }
  static std::string message(const std::string& secret, const std::string& fields = R"("product":"BTC-USD","action":"flat")") {
    return R"({"token":")" + secret + "\"," + fields + '}';
  }
  int send(const std::string& body, const std::string& path = "/v1/hooks/demo") const {
    return send_request("POST", path, "", body).status;
  }
  std::string log() const { return get("/v1/accounts/demo/deliveries", pat).body; }
  boost::json::array refusals(std::size_t count) const { return alerts("CONSOLE_SIGNAL_REFUSED", count, ada); }
  std::ptrdiff_t notes() { return std::ranges::count(people.directory()->ordered(), delivery_note, &UserRecord::role); }

  const std::string ada = token("ada", Role::operator_), pat = token("pat", Role::provider, "trend");
};

}  // namespace

TEST_CASE_METHOD(Provider, "A refused signal is logged with its reason, and is critical while followers hold a position") {
  CHECK(send(message("tally_" + std::string(64, '0'))) == 401);
  CHECK(send("flat") == 400);
  CHECK(notes() == 0);
  CHECK(send(message(pat, R"("action":"long")")) == 400);
  CHECK(refusals(1)[0].at("severity") == "warning");

  enter();
  Users earlier(data(), {.now = [] { return wall_time() + -2 * ns_per_day; }});
  const std::string expired = earlier.make_token("pat", {"old", 1}, "test").secret;
  const Users::CreatedToken revoked = people.make_token("pat", {"leaked"}, "test");
  people.revoke_token("pat", revoked.token.id, "test");
  const std::vector<std::pair<std::string, const char*>> rows{
      {message(pat, R"("product":"BTC-USD","action":"{{position}}")"), "placeholder"},
      {message(pat, R"("product":"BTC-USD","action":flat)"), "JSON"},
      {message(pat, R"("product":"BTCUSDT","action":"flat")"), "BTCUSDT"},
      {message("", R"("product":")" + pat + '"'), "(token)"},
      {message(expired), "expired on"},
      {message(revoked.secret), "was revoked"}};
  for (const auto& [body, reason] : rows) {
    CHECK(send(body) / 100 == 4);
    CHECK_THAT(log(), ContainsSubstring(reason));
  }
  CHECK(send(message(revoked.secret)) == 401);  // counts only once a day
  CHECK(send(message(pat), "/") == 401);
  CHECK(send(message(pat), "/v1/hooks/other") == 404);
  CHECK(send_request("POST", "/v1/accounts/demo/signals", expired, R"({"product":"BTC-USD","direction":0})").status == 401);
  CHECK(notes() == 10);
  CHECK(std::ranges::count_if(refusals(10), [](const boost::json::value& row) { return row.at("severity") == "critical"; }) == 9);
  CHECK(log().find(pat.substr(0, 16)) == std::string::npos);

  const std::string other = token("tom", Role::provider, "tre");
  CHECK(get("/v1/accounts/demo/deliveries", other).json().at("rows").as_array().empty());
  CHECK(get("/v1/accounts/demo/deliveries?source=trend", other).status == 404);
  CHECK(get("/v1/accounts/demo/deliveries", token("trend", Role::investor, "trend")).status == 404);
}

TEST_CASE_METHOD(Provider, "A failed delivery raises an alert only if the proxy's retries fail too, and the log is bounded") {
  Mirrors mirrors(data().socket());
  const std::jthread follower([&](const std::stop_token& stop) {
    for (; !stop.stop_requested(); std::this_thread::sleep_for(std::chrono::milliseconds(20))) mirrors.follow();
  });
  HttpRequest request;
  request.method = "POST";
  request.path = "/v1/hooks/demo";
  request.body = message(pat);
  for (const std::int64_t at_ms : {1'700'000'000'000, 1'700'000'000'000, 1'700'000'000'001}) {
    request.relayed_at_ms = at_ms;
    record_delivery(people, mirrors, request, DeliveryOutcome::failed, "no leader");
  }
  CHECK(notes() == 2);
  const IdempotencyKey key = relayed_key_for_alert({"BTC-USD", {0}, "", {}}, request.relayed_at_ms);
  story.say(SendSignal{key, SignalSourceId("trend"), ProductId("BTC-USD"), {0}, {}});
  CHECK(raise_delivery_alerts(people, mirrors, "", wall_time()));
  for (int tries = 0; tries < 600 && raise_delivery_alerts(people, mirrors, "b", wall_time() + 301 * ns_per_s); ++tries)
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  CHECK(refusals(1).size() == 1);

  request.relayed_at_ms = 0;
  for (std::size_t i = 0; i < daily_delivery_notes + 3; ++i)
    record_delivery(people, mirrors, request, DeliveryOutcome::duplicate, "");
  CHECK(notes() == 202);
  CHECK(boost::json::parse(log()).at("rows").as_array().size() == deliveries_listed_max);
}

TEST_CASE("A repeated delivery keeps its key, and a delayed entry does not undo a later exit") {
  constexpr std::int64_t at = 1'700'000'000'000;
  const WebhookAlert entry{"P", {1}, "bar", {}}, exit{"P", {0}, "bar", {}};
  std::vector<SignalRow> history(1);
  history[0].key = relayed_key_for_alert(exit, at);
  CHECK(relayed_key_for_alert(exit, at, {}, false) == history[0].key);
  CHECK(relayed_key_for_alert(exit, at + 5, history, true) == history[0].key);
  CHECK(relayed_key_for_alert(exit, at + 5, history, false) != history[0].key);  // an entry may be missing from the history
  CHECK_THROWS_WITH(relayed_key_for_alert(entry, at - 5, history, true), ContainsSubstring("OVERTAKEN"));
  CHECK_NOTHROW(relayed_key_for_alert(entry, at - 3'600'000, history, true));
  history.emplace_back().key = relayed_key_for_alert(entry, at - 5);
  CHECK(relayed_key_for_alert(entry, at - 5, history, true) == history[1].key);
}

TEST_CASE("A token warns two weeks before it expires, and then its followers' positions are listed") {
  const TemporaryDirectory folder;
  Users users(DataDirectory{folder.path()});
  users.add("pat", Role::provider, "trend", {}, "test", "demo");
  const Time expires = users.make_token("pat", {"charts"}, "test").token.expires;
  FollowedSources followed;
  for (const char* source : {"trend", "manual"}) followed.holders[SignalSourceId(source)] = {SubscriptionId("ann-btc")};
  TokenWatch watch;
  const auto check = [&](int days) {
    return watch.check(users.directory()->log(), "demo", followed, {}, expires + days * ns_per_day);
  };
  CHECK(check(-15).tasks.empty());
  CHECK(check(-14).alerts.at(0).rule.text() == "TOKEN_EXPIRING");
  CHECK(check(-13).alerts.empty());
  const TokenWatch::Findings ended = check(0);
  REQUIRE(ended.tasks.size() == 1);
  CHECK(ended.tasks[0].code == "PROVIDER_WITHOUT_TOKEN");
  CHECK(ended.tasks[0].blocks_exits());
  CHECK_THAT(ended.tasks[0].text, ContainsSubstring("ann-btc"));
  CHECK(ended.alerts.at(0).severity == Severity::critical);
  CHECK(TokenWatch().check(users.directory()->log(), "other", followed, {}, expires).tasks.empty());
  users.make_token("pat", {"renewed", 365}, "test");
  CHECK(check(1).tasks.empty());
  CHECK(watch.check(nullptr, "demo", followed, {}, expires).tasks.at(0).blocks_exits());  // the users are unreadable
}
