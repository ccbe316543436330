// Tests of the API's causation links between journal entries, and of the visibility of the user list.
#include "tests/app/gateway/running_console.hpp"

using namespace tally;
namespace json = boost::json;

namespace {

json::object story_of(const RunningConsole& console, const std::string& token, const std::string& offset) {
  const HttpReply response = console.get("/v1/accounts/demo/entries/" + offset, token);
  INFO(offset << ": " << response.body);
  REQUIRE(response.status == 200);
  return response.json().at("row").as_object();
}

}  // namespace

TEST_CASE("Every entry that an actor emitted links to its cause, and the cause links back to it") {
  RunningConsole console;
  console.story.minute("42000.01", "475.31");
  console.story.deposit("ann", "10000");
  console.story.subscribe("ann-btc", "ann", "trend", "BTC-USD", "8000");
  console.story.signal("trend", "BTC-USD", 1);
  const std::string token = console.token("ada", Role::auditor);
  console.catch_up(token);

  const json::value listing = console.get("/v1/accounts/demo/entries?limit=1000", token).json();
  const json::array& rows = listing.at("rows").as_array();
  REQUIRE(!rows.empty());
  CHECK(rows.front().at("offset") == listing.at("offset"));  // the newest first
  int decided = 0;
  for (const json::value& row : rows) {
    const std::string offset(row.at("offset").as_string()), cause(row.at("causation").as_string());
    if (cause == "0") continue;
    ++decided;
    const json::object story = story_of(console, token, offset);
    CHECK(story.at("causes").as_array().back().at("offset") == row.at("causation"));
    CHECK(story.at("causes").as_array().front().at("offset") == row.at("correlation"));
    const json::object before = story_of(console, token, cause);
    CHECK(std::ranges::any_of(before.at("followed").as_array(),
                              [&](const json::value& one) { return one.at("offset") == row.at("offset"); }));
  }
  CHECK(decided > 5);
  CHECK(console.get("/v1/accounts/demo/entries/999999", token).status == 404);
}

TEST_CASE("A user who may not list all users sees only themselves") {
  RunningConsole console;
  const std::string auditor = console.token("ada", Role::auditor);
  const std::string investor = console.token("ann", Role::investor, "ann");
  CHECK(console.get("/v1/people", auditor).json().at("rows").as_array().size() == 2);
  const json::value own = console.get("/v1/people", investor).json();
  REQUIRE(own.at("rows").as_array().size() == 1);
  CHECK(own.at("rows").at(0).at("name") == "ann");
  CHECK(own.at("rows").at(0).at("tokens").as_array().size() == 1);
}
