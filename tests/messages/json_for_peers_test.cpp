#include "messages/json_for_peers.hpp"

#include "tests/support/catch.hpp"

using namespace tally;

TEST_CASE("A command is sent in the previous release's version unless it uses a new field") {
  AddGroup group;
  CHECK(to_peer_json(group).at("schema_version") == 1);
  CHECK(to_peer_json(group).as_object().size() + 1 == to_json(group).as_object().size());
  CHECK_FALSE(to_peer_json(group).as_object().contains("same_open"));
  group.same_open = true;
  CHECK(to_peer_json(group) == to_json(group));
  CHECK(to_peer_json(DepositFunds{}) == to_json(DepositFunds{}));
}

TEST_CASE("The response to a signal can be read by the previous release") {
  Entry entry;
  entry.events.push_back({{}, 0, SendSignal{}});
  entry.events.push_back({{}, 0, SignalReceived{}});
  const boost::json::value events = to_peer_json(entry, Symbol("demo")).at("events");
  CHECK(events.at(0).at("body").at("schema_version") == 2);
  CHECK(events.at(1).at("body").at("schema_version") == 2);
}
