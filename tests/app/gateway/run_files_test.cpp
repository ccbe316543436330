// Tests of serving a run's output files. A report is untrusted HTML, so it must have no access to the console.
#include "tests/app/gateway/running_console.hpp"

using namespace tally;

TEST_CASE("A run is started over HTTP, and its output files are served by name only, in a sandbox") {
  RunningConsole console;
  const std::string ada = console.token("ada", Role::operator_);
  const HttpReply choices = console.get("/v1/runs/choices", ada);
  REQUIRE(choices.status == 200);
  const boost::json::object run_request{{"kind", "backtest"}, {"config", choices.json().at("configs").at(0).at("text")}};
  const HttpReply started =
      console.send_request("POST", "/v1/runs", ada, boost::json::serialize(run_request), "Idempotency-Key: once\r\n");
  REQUIRE(started.status == 201);
  const std::string run = "/v1/runs/" + std::string(started.json().at("id").as_string());
  const auto state = [&] { return console.get(run, ada).json().at("run").at("state").as_string(); };
  for (int round = 0; (state() == "waiting" || state() == "running") && round < 6'000; ++round)
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  CHECK(state() == "done");
  const HttpReply report = console.get(run + "/files/report.html", ada);
  CHECK(report.status == 200);
  CHECK(report.head.find("Content-Security-Policy: sandbox; default-src 'none'") != std::string::npos);
  CHECK(report.head.find("X-Content-Type-Options: nosniff") != std::string::npos);
  for (const char* name : {"..%2Frun.json", "..%2Fbacktest.yaml", "%2Fetc%2Fpasswd", "journal", "none", "."}) {
    CAPTURE(name);
    CHECK(console.get(run + "/files/" + name, ada).status == 404);
  }
  CHECK(console.send_request("POST", "/v1/runs", ada, R"({"kind":"backtest","config":"a: b","shell":"true"})").status == 400);
  CHECK(console.send_request("DELETE", run, ada, "{}").status == 200);
  CHECK(console.get(run, ada).status == 404);
}
