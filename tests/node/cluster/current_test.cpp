// Reads that must be current, and what a cluster says of itself, over three nodes.
#include <spdlog/spdlog.h>

#include <future>
#include <map>

#include "tests/node/cluster/fleet.hpp"

using namespace tally;

namespace {

Offset reached(const FleetNode& node, const std::string& account) {
  return node.ask({{"op", "current"}, {"account", account}}).at("reached").at(account).to_number<Offset>();
}

// Reports of links that `node` has in the cluster's own log: how many a link and occasion.
std::map<std::string, int> reports(const FleetNode& node) {
  std::map<std::string, int> found;
  for (std::uint64_t from = 1;;) {
    const json::object said = node.ask({{"op", "entries"}, {"shard", "system"}, {"from", from}, {"count", 1'024}});
    const json::array& entries = said.at("entries").as_array();
    if (entries.empty()) return found;
    for (const json::value& text : entries) {
      const auto bytes = from_hex(std::string_view(text.as_string()));
      const Entry entry = read_entry(*bytes);
      for (const Event& event : entry.events) {
        const auto& link = std::get<LinkReported>(event.body);
        if (link.occasion != LinkOccasion::interval)
          ++found[link.node + " -> " + link.peer + (link.occasion == LinkOccasion::came ? " came" : " went")];
      }
      from = entry.offset + 1;
    }
  }
}

}  // namespace

TEST_CASE("A current read at any node has whatever anybody was told to be committed before it was asked") {
  spdlog::set_level(spdlog::level::warn);
  Fleet fleet({"one"});
  fleet.await_host("one");
  std::vector<std::string> keys;
  for (int i = 0; i < 12; ++i) {
    keys.push_back("d" + std::to_string(i));
    fleet[static_cast<std::size_t>(i) % 3].ask(Fleet::deposit("one", keys.back()));
    for (std::size_t at = 0; at < 3; ++at) {
      CHECK(reached(fleet[at], "one") > 0);
      CHECK(Fleet::deposits(fleet[at], "one") == keys);   // without waiting: it is there
    }
  }
  CHECK(fleet[1].ask({{"op", "current"}, {"all", true}}).at("reached").as_object().size() == 1);
}

TEST_CASE("Where no majority is there, a current read says that nobody leads or that it is not known, never what was true once") {
  spdlog::set_level(spdlog::level::off);
  Fleet fleet({"one"});
  FleetNode& host = fleet.await_host("one");
  fleet[0].ask(Fleet::deposit("one", "d"));
  for (const auto& node : fleet.nodes())
    if (node.get() != &host) node->fall();
  const std::string why = host.refusal({{"op", "current"}, {"account", "one"}});
  CHECK((why.starts_with("NO_LEADER") || why.starts_with("UNKNOWN")));
  for (const auto& node : fleet.nodes())
    if (!node->up()) node->start();
  CHECK(eventually([&] { return host.refusal({{"op", "current"}, {"account", "one"}}).starts_with("{"); }));
  spdlog::set_level(spdlog::level::warn);
}

TEST_CASE("What nodes see of their links stands in the cluster's own log, at every node, also what one saw that is gone") {
  spdlog::set_level(spdlog::level::off);
  Fleet fleet({"one"});
  fleet.await_voters("system");
  const std::vector<std::string> ups{"a -> b came", "a -> c came", "b -> a came", "b -> c came", "c -> a came", "c -> b came"};
  for (const auto& node : fleet.nodes())
    CHECK(eventually([&] {
      const auto found = reports(*node);
      return std::all_of(ups.begin(), ups.end(), [&](const std::string& up) { return found.contains(up); });
    }));
  fleet[2].fall();
  for (std::size_t at : {0u, 1u})
    CHECK(eventually([&] {
      const auto found = reports(fleet[at]);
      return found.contains("a -> c went") && found.contains("b -> c went") && found.contains("c -> a came");
    }));
  fleet[2].start();
  CHECK(eventually([&] { return reports(fleet[2]).contains("a -> c went"); }));
  spdlog::set_level(spdlog::level::warn);
}
