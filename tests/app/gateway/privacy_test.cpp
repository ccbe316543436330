// Command responses, denial reasons and histories reveal no other investor and no total of the account.
#include "app/gateway/reads/reader_text.hpp"
#include "tests/app/gateway/running_console.hpp"

using namespace tally;

namespace {

// Two investors follow one source. The account's gross exposure limit denies every entry, and the reason quotes the limit.
struct SharedAccount {
  RunningConsole console;
  std::string ada = console.token("ada", Role::operator_);
  std::string annika = console.token("annika", Role::investor, "annika");
  std::string provider = console.token("pat", Role::provider, "trend");

  SharedAccount() {
    console.story.minute("42000", "475");
    console.story.deposit("annika", "10000");
    console.story.subscribe("annika-btc", "annika", "trend", "BTC-USD", "8000");
    console.story.deposit("bertil", "77713.37");
    console.story.subscribe("bertil-btc", "bertil", "trend", "BTC-USD", "70013.37");
    console.catch_up(ada);
    const HttpReply limited =
        command(ada, R"({"message":"ChangeLimits","limits":{"gross_notional_max":"4711"},"only":["gross_notional_max"]})");
    REQUIRE(limited.status == 200);
  }

  HttpReply command(const std::string& token, const std::string& body) const {
    return console.send_request("POST", "/v1/accounts/demo/commands", token, body);
  }
  HttpReply signal(const std::string& token, const std::string& fields) const {
    return console.send_request("POST", "/v1/accounts/demo/signals", token,
                                R"({"source":"trend","product":"BTC-USD",)" + fields + "}");
  }
};

bool mentions(const HttpReply& reply, const char* secret) {
  std::string text = reply.body;
  std::erase(text, ',');
  return text.find(secret) != std::string::npos;
}

}  // namespace

TEST_CASE("The response to a provider's signal names no subscriber, whether the signal waits or is denied") {
  const SharedAccount account;
  const std::string entry = R"("direction":1,"stop_loss_ratio":"0.02","key":"first")";
  const HttpReply waiting = account.signal(account.provider, entry);
  REQUIRE(waiting.status == 200);
  CHECK(mentions(account.signal(account.ada, entry), "annika"));  // an operator who repeats the signal sees everything

  SharedAccount other;
  other.console.story.node().node().inject_fault(Symbol("demo"), {EntityKind::subscription, Symbol("bertil-btc")}, 3, "drill");
  const HttpReply denied = other.signal(other.provider, R"("direction":-1)");
  REQUIRE(denied.status == 200);
  CHECK(mentions(denied, "STOP_REQUIRED"));
  for (const HttpReply& reply : {waiting, denied, account.signal(account.provider, entry)})
    for (const char* secret : {"annika", "bertil", "tally trace"}) CHECK_FALSE(mentions(reply, secret));
}

TEST_CASE("An investor learns which rule denied a trade, but not the account's figures") {
  SharedAccount account;
  account.console.story.signal("trend", "BTC-USD", 1);
  account.console.story.minute("42000", "475");
  account.console.story.minute("42000", "475");
  for (const std::string path : {"intents", "intents/annika-btc/1", "subscriptions", "actors/subscription/annika-btc/history"}) {
    CAPTURE(path);
    CHECK(mentions(account.console.get("/v1/accounts/demo/" + path, account.ada), "4711"));
    const HttpReply reply = account.console.get("/v1/accounts/demo/" + path, account.annika);
    CHECK(mentions(reply, "gross exposure limit"));
    for (const char* secret : {"4711", "bertil"}) CHECK_FALSE(mentions(reply, secret));
  }
}

TEST_CASE("An investor's histories and responses omit other investors' commands and the causes of failures") {
  SharedAccount account;
  CHECK(account
            .command(account.ada, R"({"message":"ReleaseCapital","key":"for-bertil","investor":"bertil",)"
                                  R"("subscription":"annika-btc","amount":"1"})")
            .status == 422);
  account.console.story.node().node().inject_fault(Symbol("demo"), {EntityKind::subscription, Symbol("annika-btc")}, 1, "bertil");
  account.console.story.signal("trend", "BTC-USD", 0);
  for (const std::string path : {"actors/subscription/annika-btc", "actors/subscription/annika-btc/history"}) {
    CAPTURE(path);
    CHECK(mentions(account.console.get("/v1/accounts/demo/" + path, account.ada), "bertil"));
    const HttpReply reply = account.console.get("/v1/accounts/demo/" + path, account.annika);
    CHECK(reply.status == 200);
    CHECK_FALSE(mentions(reply, "bertil"));
  }
  CHECK(account.console.get("/v1/accounts/demo/actors/treasury/demo", account.annika).status == 404);

  const HttpReply paid = account.command(account.annika, R"({"message":"WithdrawFunds","investor":"annika","amount":"100"})");
  CHECK(mentions(paid, "set aside 100.00"));
  CHECK(mentions(paid, "annika has 9900.00"));
  CHECK(paid.json().at("entries").as_array().empty());
  const HttpReply refused =
      account.command(account.annika, R"({"message":"WithdrawFunds","investor":"annika","amount":"90000"})");
  CHECK(refused.status == 422);
  for (const HttpReply& reply : {paid, refused})
    for (const char* secret : {"bertil", "77713", "87713", "87613"}) CHECK_FALSE(mentions(reply, secret));
}

TEST_CASE("The recorded reason of an unknown rule is hidden from investors and providers") {
  const auto reason = [](Role role, const char* rule) {
    return redacted_reason({"someone", role, "", {}, ""}, RuleId(rule), "bertil holds 4711");
  };
  for (const Role role : {Role::operator_, Role::auditor}) CHECK(reason(role, "A_NEW_RULE") == "bertil holds 4711");
  for (const Role role : {Role::investor, Role::provider})
    CHECK(reason(role, "A_NEW_RULE") == "rule A_NEW_RULE applied (an operator can give you the details)");
}

TEST_CASE("An investor gets the cause of a denial without its command-line advice") {
  const std::pair<std::string, std::string> rows[] = {
      {"only 2.50 is free. Run `tally subscription release`, or wait", "only 2.50 is free"},
      {"it is too much. Pass --immediate. Nothing was paid", "it is too much. Nothing was paid"},
      {"too many are open (see `tally transfer list`). Cancel one (or two)", "too many are open. Cancel one (or two)"},
      {"start tallyd first", "ask the account's manager for help"},
      {"it is totally spent. Ask ann--b", "it is totally spent. Ask ann--b"}};
  for (const auto& [recorded, shown] : rows) {
    CHECK(redacted_reason({"ann", Role::investor, "ann", {}, ""}, RuleId("INSUFFICIENT_CASH"), recorded) == shown);
    CHECK(redacted_reason({"ada", Role::operator_, "", {}, ""}, RuleId("INSUFFICIENT_CASH"), recorded) == recorded);
  }
}
