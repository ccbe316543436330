// A rolling upgrade from programs of one format to programs of the next, and the way back that there is not.
#include <spdlog/spdlog.h>

#include "messages/formats.hpp"
#include "tests/node/cluster/fleet.hpp"

using namespace tally;

namespace {

// Format 5 added a field to a command.
constexpr std::uint16_t older = 4, newer = 5;

// A command that programs of the newer format alone know.
json::object share_out(const std::string& key) {
  ResolveDrift command{IdempotencyKey(key), OperatorId("ada"), 1, "liquidated", {}, {}};
  command.pro_rata = true;
  REQUIRE(format_of(Message(command)) == newer);
  return {{"op", "submit"}, {"account", "one"}, {"message", to_json(Message(command))}, {"producer", "test"}};
}

// The messages of the account's log that `node` knows to be committed.
std::vector<Message> committed_messages(const FleetNode& node) {
  std::vector<Message> messages;
  for (std::uint64_t from = 1;;) {
    const json::object said = node.ask({{"op", "entries"}, {"shard", "one"}, {"from", from}, {"count", 1'024}});
    const json::array& entries = said.at("entries").as_array();
    if (entries.empty()) return messages;
    for (const json::value& text : entries) {
      const Entry entry = read_entry(*from_hex(std::string_view(text.as_string())));
      for (const Event& event : entry.events) messages.push_back(event.body);
      from = entry.offset + 1;
    }
  }
}

// The newest format that any entry of the log needs.
std::uint16_t format_written(const FleetNode& node) {
  std::uint16_t newest = 1;
  for (const Message& message : committed_messages(node)) newest = std::max(newest, format_of(message));
  return newest;
}

int format_enabled(const FleetNode& node) { return node.ask({{"op", "cluster_status"}}).at("format").to_number<int>(); }

// Makes a deposit and returns once `node` has it, and so every entry before it.
void deposit_and_catch_up(const FleetNode& node, const std::string& key) {
  node.ask(Fleet::deposit("one", key));
  node.ask({{"op", "current"}, {"account", "one"}});
}

// The rules version of each ShardStarted in the log, in order.
std::vector<int> rules_started(const FleetNode& node) {
  std::vector<int> rules;
  for (const Message& message : committed_messages(node))
    if (const auto* started = get_if<ShardStarted>(&message)) rules.push_back(started->rules);
  return rules;
}

}  // namespace

TEST_CASE("Nothing new is written before every node knows it, whoever leads; afterwards an older program is refused") {
  spdlog::set_level(spdlog::level::off);
  Fleet fleet({"one"}, older);
  const std::string names[] = {"a", "b", "c"};
  for (std::size_t at = 0; at < 3; ++at) {
    fleet[at].stop();
    fleet[at].know(newer);
    const std::string refusal = fleet[(at + 1) % 3].refusal(share_out("while-away-" + names[at]));
    CHECK(refusal.starts_with("NOT_YET: "));
    fleet[at].start();
    fleet.await_voters("one");
    if (at == 2) break;
    fleet.lead("one", fleet[at], names[at].c_str());   // the newer program leads, and writes what the older ones know
    CHECK(fleet[2].refusal(share_out("led-by-" + names[at])).starts_with("NOT_YET: "));
    deposit_and_catch_up(fleet[2], "d-" + names[at]);
    CHECK(format_written(fleet[2]) <= older);
  }
  CHECK(eventually([&] { return !fleet[0].refusal(share_out("all")).starts_with("NOT_YET: "); }));
  CHECK(eventually([&] { return format_written(fleet[1]) == newer; }));
  CHECK(eventually([&] { return format_enabled(fleet[1]) == newer; }));

  fleet[1].stop();
  fleet[1].know(older);
  CHECK_THROWS_WITH(fleet[1].start(), "this cluster writes format 5, but this program supports only formats up to 4. "
                                      "Install the version that the other nodes run");
  fleet[1].fall();
  fleet[1].know(newer);
  fleet[1].start();
  CHECK(eventually([&] { return format_written(fleet[1]) == newer; }));
}

TEST_CASE("A cluster stays on its rules until every node supports the next format, and then changes to the next rules") {
  spdlog::set_level(spdlog::level::off);
  const std::uint16_t before = GENERATE(std::uint16_t{5}, std::uint16_t{6});
  const std::uint16_t after = before + 1;
  Fleet fleet({"one"}, before);
  const char* const names[] = {"a", "b", "c"};
  const auto upgrade = [&](std::size_t at) {
    fleet[at].stop();
    fleet[at].know(after);
    fleet[at].start();
    fleet.await_voters("one");
  };
  deposit_and_catch_up(fleet[0], "before");
  std::size_t starts = rules_started(fleet[0]).size();

  for (std::size_t at = 0; at < 2; ++at) {  // an upgraded node becomes the leader while c supports only the old format
    upgrade(at);
    fleet.lead("one", fleet[at], names[at]);
    deposit_and_catch_up(fleet[at], std::string("led-by-") + names[at]);
    const std::vector<int> rules = rules_started(fleet[at]);
    CHECK(rules.size() > starts);
    CHECK(rules == std::vector<int>(rules.size(), before));
    CHECK(format_enabled(fleet[at]) == before);
    starts = rules.size();
  }

  upgrade(2);
  for (const auto& node : fleet.nodes()) REQUIRE(eventually([&] { return format_enabled(*node) == after; }));
  deposit_and_catch_up(fleet[2], "after");
  const std::vector<int> rules = rules_started(fleet[2]);
  REQUIRE(rules.size() > starts);
  CHECK(rules.back() == after);
  CHECK(format_for_start(*fleet[2].journal(), Symbol("one"), before) == after);   // a leader whose directory lags
}

TEST_CASE("A message is of the oldest format that can say it") {
  RiskRejected rejected;
  CHECK(format_of(rejected) == 1);
  rejected.source = SignalSourceId("trend");
  CHECK(format_of(rejected) == 2);
  CHECK(format_of(ChangeBudgets{}) == 2);
  CHECK(format_of(DepositFunds{}) == 1);
  CHECK(format_of(Opaque{}) > newest_format);
}
