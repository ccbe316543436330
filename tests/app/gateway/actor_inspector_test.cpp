// The routes of the actor inspector: an actor's last decision, and the crash test.
#include "tests/app/gateway/running_console.hpp"

using namespace tally;

TEST_CASE("Every actor of a paper account survives a crash test with an equal state") {
  RunningConsole console;
  console.story.minute("42000.01", "475.31");
  console.story.deposit("ann", "10000");
  console.story.subscribe("ann-btc", "ann", "trend", "BTC-USD", "8000");
  console.story.signal("trend", "BTC-USD", 1);
  const std::string ada = console.token("ada", Role::operator_), ann = console.token("ann", Role::investor, "ann");
  console.catch_up(ada);
  const std::string actors = "/v1/accounts/demo/actors";
  const auto crash = [&](const std::string& entity) {
    return console.send_request("POST", actors + '/' + entity + "/crash", ada, "{}");
  };
  const boost::json::value listed = console.get(actors, ada).json();
  for (const boost::json::value& row : listed.at("rows").as_array()) {
    const HttpReply reply = crash(std::string(row.at("entity").as_string()));
    CAPTURE(boost::json::serialize(row), reply.body);
    REQUIRE(reply.status == 200);
    CHECK(reply.json().at("state_equal").as_bool());
    CHECK(reply.json().at("events_replayed").as_string() != "0");
  }
  CHECK(crash("investor/anne").status == 404);
  CHECK(crash("investors/ann").status == 400);

  console.catch_up(ada);
  const auto seen_by = [&](const std::string& token) -> boost::json::value {
    return console.get(actors + "/subscription/ann-btc", token).json().at("row");
  };
  CHECK(seen_by(ada).at("restarts").at(0).at("cause") == "crash test by ada");
  CHECK(seen_by(ann).at("restarts").at(0).at("cause") == "crash test by an operator");
  CHECK(seen_by(ann).at("last_decision").at("message") == "IntentCreated");
  CHECK(seen_by(ada).at("last_decision").at("trigger") == "SendSignal");
  CHECK(seen_by(ann).at("last_decision").at("trigger").as_string().empty());
}
