// Three nodes whose clocks the test sets: who leads where one of them is off, and where all are.
#include <spdlog/spdlog.h>

#include "tests/node/cluster/fleet.hpp"

using namespace tally;

namespace {

// What the cluster's own log says of clocks, as `node` has it.
std::vector<ClockReported> clock_reports(const FleetNode& node) {
  std::vector<ClockReported> found;
  for (std::uint64_t from = 1;;) {
    const json::object said = node.ask({{"op", "entries"}, {"shard", "system"}, {"from", from}, {"count", 1'024}});
    const json::array& entries = said.at("entries").as_array();
    if (entries.empty()) return found;
    for (const json::value& text : entries) {
      const Entry entry = read_entry(*from_hex(std::string_view(text.as_string())));
      for (const Event& event : entry.events)
        if (const auto* clock = get_if<ClockReported>(&event.body)) found.push_back(*clock);
      from = entry.offset + 1;
    }
  }
}

std::string unfit(const FleetNode& node) { return std::string(node.ask({{"op", "cluster_status"}}).at("unfit").as_string()); }

}  // namespace

TEST_CASE("A node whose clock left the others' hands on what it leads, is handed nothing, and takes part again once it is back") {
  spdlog::set_level(spdlog::level::off);
  Fleet fleet({"one"});
  fleet.lead("one", fleet[0], "a");
  fleet[0].clock_ahead_ms = -3'000;
  CHECK(eventually([&] { return fleet[1].hosts("one") || fleet[2].hosts("one"); }));
  const std::string why = unfit(fleet[0]);
  CHECK(why.starts_with("this node's clock is "));
  CHECK(why.ends_with(" ms behind the other nodes"));
  CHECK(unfit(fleet[1]) == "");
  CHECK(fleet[2]
            .refusal({{"op", "cluster_transfer"}, {"account", "one"}, {"to", "a"}})
            .starts_with("CLOCK_APART: that node's clock is "));
  fleet[0].ask(Fleet::deposit("one", "d"));

  fleet[0].clock_ahead_ms = 0;
  fleet.lead("one", fleet[0], "a");
  CHECK(unfit(fleet[0]) == "");
  CHECK(eventually([&] { return clock_reports(fleet[2]).size() == 2; }));
  const auto reports = clock_reports(fleet[2]);
  REQUIRE(reports.size() == 2);
  CHECK(reports[0].node == "a");
  CHECK(reports[0].state == ClockState::apart);
  CHECK(std::abs(reports[0].ahead_ms + 3'000) < 100);
  CHECK(reports[1].state == ClockState::together);
  spdlog::set_level(spdlog::level::warn);
}

TEST_CASE("Where the only node with a right clock falls, one of the others leads all the same") {
  spdlog::set_level(spdlog::level::off);
  Fleet fleet({"one"});
  fleet[0].clock_ahead_ms = -2'000;
  fleet[2].clock_ahead_ms = 2'000;
  CHECK(eventually([&] { return !unfit(fleet[0]).empty() && !unfit(fleet[2]).empty() && fleet[1].hosts("one"); }));
  fleet[1].fall();
  fleet[2].ask(Fleet::deposit("one", "d"));
  CHECK_FALSE(unfit(fleet.await_host("one")).empty());
  spdlog::set_level(spdlog::level::warn);
}
