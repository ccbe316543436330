// Tests of role-based authorization on every API route.
#include "app/gateway/api/action.hpp"
#include "tests/app/gateway/running_console.hpp"

using namespace tally;
namespace json = boost::json;

namespace {

std::string with(std::string path, const std::vector<std::pair<std::string, std::string>>& names) {
  for (const auto& [name, value] : names)
    for (std::size_t at = 0; (at = path.find('{' + name + '}')) != std::string::npos;) path.replace(at, name.size() + 2, value);
  return path;
}

// Returns the path of every read endpoint, with the given names as its parameters.
std::vector<std::string> paths_of(const std::string& investor, const std::string& subscription, const std::string& source) {
  std::vector<std::string> paths;
  for (const Read& read : reads()) {
    const std::string base = "/v1/accounts/demo" + (read.path.empty() ? "" : '/' + with(read.path, {{"source", source}}));
    for (const auto& [kind, key] :
         {std::pair{"investor", investor}, {"subscription", subscription}, {"netting_book", std::string("BTC-USD")}})
      paths.push_back(
          with(base, {{"investor", investor}, {"subscription", subscription}, {"number", "1"}, {"kind", kind}, {"key", key}}));
    for (const Parameter& parameter : read.parameters)
      if (parameter.name == "investor")
        paths.push_back(paths.back() + "?investor=" + investor);
      else if (parameter.name == "source")
        paths.push_back(std::string(base).append("?source=").append(source));
      else if (parameter.name == "subscription")
        paths.push_back(std::string(base).append("?subscription=").append(subscription));
  }
  std::ranges::sort(paths);
  paths.erase(std::ranges::unique(paths).begin(), paths.end());
  return paths;
}

// Removes journal offsets. They reveal that other investors exist, but not who they are. No other field may depend on them.
json::value without_journal_offsets(const json::value& value) {
  if (value.is_array()) {
    json::array out;
    for (const json::value& one : value.get_array()) out.push_back(without_journal_offsets(one));
    return out;
  }
  if (!value.is_object()) return value;
  const json::object& object = value.get_object();
  // A response envelope, or a bare journal position.
  if (object.size() <= 3 && object.contains("offset") && object.contains("at")) {
    for (const char* payload_key : {"rows", "row"})
      if (const json::value* rows = object.if_contains(payload_key)) return without_journal_offsets(*rows);
    return nullptr;
  }
  json::object out;
  for (const auto& [name, one] : value.get_object())
    if (name != "offset" && name != "number" && name != "last_input" && name != "batch" && name != "execution" &&
        name != "cursor")
      out.emplace(name, without_journal_offsets(one));
  if (const json::value* level = object.if_contains("level"); level && *level == "account") out.erase("version");  // an offset
  return out;
}

// Plays Ann's trading history. With `others`, Bob also trades, in another product.
void play_investor_history(AccountStory& story, bool others) {
  story.minute("42000.01", "475.31");
  story.deposit("ann", "10000");
  story.subscribe("ann-btc", "ann", "trend", "BTC-USD", "8000");
  story.signal("trend", "BTC-USD", 1);
  if (others) {
    story.deposit("bob", "77713.37");
    story.subscribe("bob-spy", "bob", "turn", "SPY", "70013.37");
    story.signal("turn", "SPY", -1);
  }
  for (const char* price : {"42013.37", "42100.07", "42050.53"}) story.minute(price, "474.77");
}

}  // namespace

TEST_CASE("An investor gets the same responses whether or not other investors exist") {
  RunningConsole with_others, alone;
  play_investor_history(with_others.story, true);
  play_investor_history(alone.story, false);
  const std::string here = with_others.token("ann", Role::investor, "ann"), there = alone.token("ann", Role::investor, "ann");
  with_others.catch_up(here);
  alone.catch_up(there);
  std::size_t seen = 0;
  for (const std::string& path : paths_of("ann", "ann-btc", "trend")) {
    CAPTURE(path);
    const HttpReply one = with_others.get(path, here), other = alone.get(path, there);
    CHECK(one.status == other.status);
    CHECK(json::serialize(without_journal_offsets(one.json())) == json::serialize(without_journal_offsets(other.json())));
    for (const char* trace : {"bob", "77713", "70013", "turn", "SPY"}) CHECK(one.body.find(trace) == std::string::npos);
    seen += one.status == 200 ? 1 : 0;
  }
  CHECK(seen >= 8);
  // Another investor's resources must appear not to exist, instead of being forbidden.
  for (const std::string& path : paths_of("bob", "bob-spy", "turn")) {
    CAPTURE(path);
    const HttpReply one = with_others.get(path, here), other = alone.get(path, there);
    CHECK(one.status == other.status);
    CHECK(json::serialize(without_journal_offsets(one.json())) == json::serialize(without_journal_offsets(other.json())));
  }
}

TEST_CASE("A signal provider sees the subscriptions to its own source, but no balances") {
  RunningConsole console;
  play_investor_history(console.story, true);
  const std::string turn = console.token("charts", Role::provider, "turn");
  console.catch_up(turn);
  std::size_t seen = 0;
  for (const std::string& path : paths_of("ann", "ann-btc", "trend")) {
    CAPTURE(path);
    const HttpReply response = console.get(path, turn);
    if (response.status != 200) continue;
    ++seen;
    for (const char* trace : {"ann", "trend", "BTC-USD", "77713", "70013"}) CHECK(response.body.find(trace) == std::string::npos);
  }
  CHECK(seen >= 2);
}

TEST_CASE("Each action is refused to roles without the permission, and every route needs authentication") {
  RunningConsole console;
  play_investor_history(console.story, true);
  const std::string operator_token = console.token("ada", Role::operator_), auditor = console.token("aud", Role::auditor),
                    investor = console.token("ann", Role::investor, "ann"),
                    provider = console.token("charts", Role::provider, "turn");
  console.catch_up(operator_token);
  for (const Action& action : actions()) {
    const std::string path = with(action.path, {{"account", "demo"}, {"name", "ada"}, {"id", "none"}, {"strategy", "none"}});
    CAPTURE(action.verb, path);
    if (action.access == Access::no_login) continue;
    CHECK(console.send_request(action.verb, path, "").status == 401);
    CHECK(console.send_request(action.verb, path, "tally_0000").status == 401);
    if (action.access == Access::any_user) continue;
    if (action.access != Access::operators_and_auditors)
      CHECK(console.send_request(action.verb, path, auditor, "{}").status == 403);
    if (action.access == Access::operators_and_owners) continue;
    CHECK(console.send_request(action.verb, path, investor, "{}").status == 403);
    CHECK(console.send_request(action.verb, path, provider, "{}").status == 403);
  }
  const auto command = [&](const std::string& who, const std::string& text) {
    return console.send_request("POST", "/v1/accounts/demo/commands", who, text).status;
  };
  const std::string out_of_bob = R"({"message":"WithdrawFunds","investor":"bob","amount":"1"})",
                    out_of_ann = R"({"message":"WithdrawFunds","investor":"ann","amount":"1"})";
  CHECK(command(investor, out_of_bob) == 403);
  CHECK(command(provider, out_of_ann) == 403);
  CHECK(command(auditor, out_of_ann) == 403);
  CHECK(command(investor, out_of_ann) == 200);
  CHECK(command(investor, R"({"message":"DepositFunds","investor":"ann","amount":"1"})") == 403);
  CHECK(
      command(
          investor,
          R"({"message":"ChangeSubscription","investor":"ann","subscription":"bob-spy","terms":{"risk_fraction":"0.1","leverage_max":"1"}})") ==
      403);
  CHECK(command(investor, R"({"message":"HaltTrading","reason":"x"})") == 403);
  CHECK(command(provider, R"({"message":"SendSignal","source":"trend","product":"SPY","direction":0})") == 403);
  CHECK(command(provider, R"({"message":"SendSignal","source":"turn","product":"SPY","direction":0})") == 200);
}

TEST_CASE("An API command has the same keys, responses and refusals as on the command line, and records its sender") {
  RunningConsole console;
  play_investor_history(console.story, false);
  const std::string ada = console.token("ada", Role::operator_);
  console.catch_up(ada);
  const std::string path = "/v1/accounts/demo/commands",
                    deposit = R"({"message":"DepositFunds","investor":"ann","amount":"500"})";
  const HttpReply first = console.send_request("POST", path, ada, deposit, "Idempotency-Key: once\r\n");
  REQUIRE(first.status == 200);
  CHECK(first.json().at("key") == "once");
  CHECK_FALSE(first.json().at("repeated").as_bool());
  CHECK(console.send_request("POST", path, ada, deposit, "Idempotency-Key: once\r\n").json().at("repeated").as_bool());
  CHECK(console
            .send_request("POST", path, ada, R"({"message":"DepositFunds","investor":"ann","amount":"501"})",
                          "Idempotency-Key: once\r\n")
            .status == 422);
  const HttpReply denied =
      console.send_request("POST", path, ada, R"({"message":"DepositFunds","investor":"ann","amount":"0.001"})");
  CHECK(denied.status == 422);
  CHECK_FALSE(denied.json().at("rule").as_string().empty());
  const HttpReply halted =
      console.send_request("POST", path, ada, R"({"message":"HaltTrading","by":"somebody else","reason":"lunch"})");
  REQUIRE(halted.status == 200);
  CHECK(halted.body.find("somebody") == std::string::npos);
  CHECK(halted.body.find("\"by\":\"ada\"") != std::string::npos);
  CHECK(console.send_request("POST", path, ada, R"({"message":"BarObserved"})").status >= 400);
}

TEST_CASE("Stop and flatten report stopped entities as the command line does, and close the other positions") {
  RunningConsole console;
  play_investor_history(console.story, false);
  console.story.subscribe("ann-spy", "ann", "trend", "SPY", "1000");  // holds nothing
  const std::string ada = console.token("ada", Role::operator_);
  console.catch_up(ada);
  const auto remark = [](const HttpReply& response) {
    const json::array remarks = response.json().at("remarks").as_array();
    return remarks.size() == 1 ? std::string(remarks[0].as_string()) : "";
  };
  console.story.node().node().inject_fault(Symbol("demo"), {EntityKind::subscription, Symbol("ann-spy")}, 3, "drill");
  for (int again = 0; again < 2; ++again) {
    const HttpReply flattened = console.send_request("POST", "/v1/accounts/demo/flatten", ada, R"({"confirm":true})");
    REQUIRE(flattened.status == 200);
    CHECK(remark(flattened).starts_with("subscription/ann-spy is stopped"));
    REQUIRE(flattened.json().at("positions").as_array().size() == 1);
    CHECK(flattened.json().at("positions").at(0).at("subscription") == "ann-btc");
  }
  console.story.node().node().inject_fault(Symbol("demo"), {EntityKind::netting_book, Symbol("SPY")}, 3, "drill");
  for (int again = 0; again < 2; ++again) {
    const HttpReply stopped = console.send_request("POST", "/v1/accounts/demo/stop", ada, "{}");
    REQUIRE(stopped.status == 200);
    const std::string remarks = json::serialize(stopped.json().at("remarks"));
    CHECK(remarks.find("netting_book/SPY is stopped") != std::string::npos);
    CHECK(remarks.find("subscription/ann-spy is stopped") != std::string::npos);  // the halt cancels its pending entry
  }
}

TEST_CASE("A malformed request is refused quickly, with its cause") {
  RunningConsole console;
  play_investor_history(console.story, false);
  const std::string ada = console.token("ada", Role::operator_);
  console.catch_up(ada);
  const std::string path = "/v1/accounts/demo/commands";
  const auto status = [&](const std::string& body) { return console.send_request("POST", path, ada, body).status; };
  CHECK(status("{") == 400);
  CHECK(status(std::string(2'000, '[') + std::string(2'000, ']')) == 400);
  CHECK(status("{\"message\":\"DepositFunds\",\"investor\":\"\xff\xfe\",\"amount\":\"1\"}") == 400);
  CHECK(status("{\"message\":\"DepositFunds\",\"investor\":\"ann\",\"amount\":\"1\",\"amount\":\"2\"}") == 400);
  CHECK(status(std::string(2 << 20, ' ')) == 413);
  CHECK(console.send_request("GET", "/v1/me", ada, "", "X-Long: " + std::string(40'000, 'x') + "\r\n").status == 431);
  CHECK(console.raw("nonsense\r\n\r\n").status == 400);
  CHECK(console.get("/v1/accounts/demo/orders?open=perhaps", ada).status == 400);
  CHECK(console.get("/v1/accounts/demo/orders?opne=true", ada).status == 400);
  CHECK(console.get("/v1/accounts/demo/orders?at=yesterday", ada).status == 400);
  CHECK(console.get("/v1/accounts/demo/orders?at=99999999", ada).status == 404);
  CHECK(console.get("/v1/accounts/%ff/orders", ada).status == 400);
  CHECK(console.get("/v1/accounts/other/orders", ada).status == 404);
  CHECK(console.get("/../../etc/passwd", ada).status == 404);
  CHECK(console.raw("GET /v1/me HTTP/1.1\r\nHost: evil.example\r\nConnection: close\r\nAuthorization: Bearer " + ada + "\r\n\r\n")
            .status == 400);
}

TEST_CASE("A state-changing request from a browser needs the console's own Origin") {
  RunningConsole console;
  console.people.add("ada", Role::operator_, "", "correct horse", "test");
  const std::string login = R"({"name":"ada","password":"correct horse"})", own = "Origin: http://" + console.address() + "\r\n";
  CHECK(console.send_request("POST", "/v1/login", "", login).status == 403);
  CHECK(console.send_request("POST", "/v1/login", "", login, "Origin: http://evil.example\r\n").status == 403);
  CHECK(console.send_request("POST", "/v1/login", "", R"({"name":"ada","password":"wrong horse"})", own).status == 401);
  const HttpReply in = console.send_request("POST", "/v1/login", "", login, own);
  REQUIRE(in.status == 200);
  const std::size_t at = in.head.find("tally_session=");
  REQUIRE(at != std::string::npos);
  const std::string cookie = "Cookie: " + in.head.substr(at, in.head.find(';', at) - at) + "\r\n";
  CHECK(in.head.find("HttpOnly") != std::string::npos);
  CHECK(in.head.find("SameSite=Strict") != std::string::npos);
  CHECK(console.send_request("GET", "/v1/me", "", "", cookie).json().at("name") == "ada");
  CHECK(console.send_request("POST", "/v1/logout", "", "", cookie).status == 403);
  CHECK(console.send_request("POST", "/v1/logout", "", "", cookie + own).status == 200);
  CHECK(console.send_request("GET", "/v1/me", "", "", cookie).status == 401);
}

TEST_CASE("A charting site's webhook alert becomes exactly one signal of its provider") {
  RunningConsole console;
  play_investor_history(console.story, false);
  const std::string token = console.token("charts", Role::provider, "trend"), ada = console.token("ada", Role::operator_);
  console.catch_up(ada);
  const std::string alert =
      R"({"token":")" + token + R"(","product":"BTC-USD","action":"short","key":"bar-7","stop_loss_ratio":"0.02"})";
  CHECK(console.send_request("POST", "/v1/hooks/demo", "", alert).status == 200);
  CHECK(console.send_request("POST", "/v1/hooks/demo", "", alert).json().at("repeated").as_bool());
  CHECK(console.send_request("POST", "/v1/hooks/demo", "", R"({"token":")" + ada + R"(","product":"BTC-USD","action":"sell"})")
            .status == 403);
  CHECK(console.send_request("POST", "/v1/hooks/demo", "", R"({"token":"tally_1","product":"BTC-USD","action":"sell"})").status ==
        401);
}
