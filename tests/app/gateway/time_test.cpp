// The account's clock over HTTP.
#include "tests/app/gateway/running_console.hpp"

using namespace tally;

TEST_CASE("GET /v1/time reports the account's clock, which advances with the bars") {
  RunningConsole console;
  console.story.minute("42000.01", "475.31");
  const std::string token = console.token("ada", Role::auditor);
  console.catch_up(token);
  const auto now_ns = [&](const std::string& path) {
    const HttpReply reply = console.get(path, token);
    REQUIRE(reply.status == 200);
    CHECK(reply.json().at("account") == "demo");
    CHECK(reply.json().at("mode") == "backtest");
    return std::stoll(std::string(reply.json().at("now_ns").as_string()));
  };
  const std::int64_t before = now_ns("/v1/time");
  console.story.minute("42001.01", "475.32");
  CHECK(now_ns("/v1/time") == before + 60 * ns_per_s);
  CHECK(now_ns("/v1/accounts/demo/time") == before + 60 * ns_per_s);
  CHECK(console.get("/v1/accounts/other/time", token).status == 404);
  CHECK(console.get("/v1/time", "").status == 401);
}
