// A token never obtains more rights than it has: not another role, not a longer life, and not its owner's other credentials.
#include "tests/app/gateway/running_console.hpp"

using namespace tally;

TEST_CASE("A restricted token cannot act as the operator who owns it") {
  RunningConsole console;
  console.people.add("ada", Role::operator_, "", "correct horse", "test");
  const auto full = console.people.make_token("ada", {.what = "backups"}, "test");
  console.people.make_token("ada", {"for bob", 30, Role::investor, "bob"}, "test");
  for (const auto& [role, of] : {std::pair{Role::provider, "charts"}, {Role::investor, "ann"}, {Role::auditor, ""}}) {
    CAPTURE(text_of(role));
    const auto restricted = console.people.make_token("ada", {"restricted", 30, role, of}, "test");
    const auto status = [&](const char* verb, const std::string& path, const char* body) {
      return console.send_request(verb, path, restricted.secret, body).status;
    };
    for (const char* body : {R"({"what":"x"})", R"({"what":"x","role":"operator"})", R"({"what":"x","role":"auditor"})",
                             R"({"what":"x","role":"investor","of":"bob"})"})
      CHECK(status("POST", "/v1/people/ada/tokens", body) == 403);
    CHECK(status("DELETE", "/v1/people/ada/tokens/" + full.token.id, "") == 403);
    CHECK(status("POST", "/v1/password", R"({"old":"correct horse","fresh":"another horse"})") == 403);
    if (role == Role::auditor) continue;  // sees all users, and changes nothing

    const HttpReply users = console.get("/v1/people", restricted.secret);
    REQUIRE(users.status == 200);
    CHECK(users.body.find(restricted.token.id) != std::string::npos);
    for (const char* secret : {"backups", "bob", "operator"}) CHECK(users.body.find(secret) == std::string::npos);
    CHECK(status("DELETE", "/v1/people/ada/tokens/" + restricted.token.id, "") == 200);
    CHECK(console.get("/v1/me", restricted.secret).status == 401);
  }
  CHECK(console.get("/v1/me", full.secret).status == 200);
}

TEST_CASE("An operator's token cannot lock the backups with a key of its own") {
  RunningConsole console;
  console.people.add("ada", Role::operator_, "", "correct horse", "test");
  const std::string token = console.people.make_token("ada", {"script"}, "test").secret;
  const HttpReply key = console.send_request("POST", "/v1/accounts/demo/backups/key", token, "{}");
  REQUIRE(key.status == 200);
  CHECK(console.send_request("POST", "/v1/accounts/demo/backups/encryption", token, key.body).status == 403);
}

TEST_CASE("A token that is created with a token expires no later, and has no other role") {
  RunningConsole console;
  console.people.add("ann", Role::investor, "ann", "correct horse", "test");
  const auto parent = console.people.make_token("ann", {"two days", 2}, "test");
  const HttpReply child = console.send_request("POST", "/v1/people/ann/tokens", parent.secret, R"({"what":"x","days":3650})");
  REQUIRE(child.status == 201);
  CHECK(console.people.by_token(std::string(child.json().at("secret").as_string()))->expires == parent.token.expires);
  for (const char* body : {R"({"what":"x","role":"operator"})", R"({"what":"x","role":"investor","of":"bob"})"})
    CHECK(console.send_request("POST", "/v1/people/ann/tokens", parent.secret, body).status == 422);
}

TEST_CASE("An investor cannot pose as an operator in a command") {
  RunningConsole console;
  console.story.minute("42000", "475");
  console.story.deposit("ann", "10000");
  console.story.subscribe("ann-btc", "ann", "trend", "BTC-USD", "8000");  // with a leverage of 1.5
  const std::string ann = console.token("ann", Role::investor, "ann"), ada = console.token("ada", Role::operator_);
  console.catch_up(ada);
  const auto send = [&](const std::string& token, const std::string& body) {
    return console.send_request("POST", "/v1/accounts/demo/commands", token, body);
  };
  const auto change = [&](const std::string& token, const std::string& terms, const std::string& more = "") {
    return send(token, R"({"message":"ChangeSubscription","investor":"ann","subscription":"ann-btc","by_investor":false,)" +
                           more + R"("terms":{"risk_fraction":"0.02",)" + terms + "}}");
  };
  CHECK(change(ann, R"("leverage_max":"1000")").json().at("rule") == "CEILING_EXCEEDED");
  CHECK(change(ann, R"("leverage_max":"1")").status == 200);
  CHECK(change(ann, R"("leverage_max":"1.5")").status == 200);
  CHECK(change(ann, R"("leverage_max":"1.5")", R"("product":"SPY",)").json().at("rule") == "OPERATOR_REQUIRED");
  CHECK(change(ada, R"("leverage_max":"1.5","active":false)").status == 200);
  CHECK(change(ann, R"("leverage_max":"1.5","active":true)").json().at("rule") == "OPERATOR_REQUIRED");
  CHECK(send(ann, R"({"message":"SetInvestorCeiling","investor":"ann","leverage_max":"10"})").status == 403);
  CHECK(send(ann, R"({"message":"ConfirmPrice","product":"BTC-USD"})").status == 403);
  CHECK(send(ann, R"({"message":"CancelWithdrawal","investor":"bob"})").status == 403);
  CHECK(send(ann, R"({"message":"CancelWithdrawal","investor":"ann"})").status == 422);  // allowed, but none is waiting
}
