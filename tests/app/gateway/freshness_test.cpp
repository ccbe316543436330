// Tests that the API never presents an earlier state of an account as the current one. A "mirror" is the console's copy of an
// account, which follows the node's journal.
#include "app/gateway/mirror/mirrors.hpp"
#include "tests/app/gateway/running_console.hpp"

using namespace tally;

TEST_CASE("A read reflects every command and price that the node had before the request") {
  RunningConsole console;
  const std::string ada = console.token("ada", Role::operator_);
  console.catch_up(ada);
  for (int round = 1; round <= 10; ++round) {
    const std::string price = std::to_string(42'000 + round);
    console.story.deposit("ann", "100");
    console.story.minute(price.c_str(), "475");
    CHECK(console.get("/v1/accounts/demo/prices", ada).json().at("rows").at(0).at("price").as_string() == price);
    const boost::json::value statement = console.get("/v1/accounts/demo/investors/ann/statement", ada).json();
    CHECK(statement.at("row").at("deposits").as_string() == std::to_string(100 * round));
    CHECK_FALSE(statement.as_object().contains("stale"));
  }
}

TEST_CASE("A mirror is unavailable while it loads, has the prices as soon as it is loaded, and is stale without its node") {
  const TemporaryDirectory directory;
  const DataDirectory data{directory.path()};
  AccountStory story;
  while (story.journal().committed(story.account()) <= Mirrors::entries_per_batch) story.deposit("ann", "1");
  story.minute("42000", "475");
  std::optional<ControlServer> control;
  control.emplace(data.socket(), node_operations(story.node(), [] {}));

  Mirrors mirrors(data.socket());
  CHECK_THROWS_AS(mirrors.account_named("demo"), TryAgain);
  mirrors.follow();
  CHECK_THROWS_AS(mirrors.account_named("other"), NotFound);
  CHECK_THROWS_AS(mirrors.require_loaded(story.account()), TryAgain);
  mirrors.follow();
  REQUIRE(mirrors.caught_up(story.account()));
  CHECK(mirrors.with(story.account(), {}, [](AccountMirror& mirror) { return mirror.books().marks.size(); }) == 2);

  control.reset();
  CHECK_THROWS(mirrors.follow());
  CHECK(mirrors.require_loaded(story.account()) == Freshness::last_known);
}
