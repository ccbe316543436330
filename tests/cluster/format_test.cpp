// A rolling upgrade from programs of one format to programs of the next, and the way back that there is not.
#include <spdlog/spdlog.h>

#include "messages/formats.hpp"
#include "tests/cluster/fleet.hpp"

using namespace tally;

namespace {

constexpr std::uint16_t older = newest_format - 1;

// A command that programs of the newest format alone know.
json::object share_out(const std::string& key) {
  ResolveDrift command{IdempotencyKey(key), OperatorId("ada"), 1, "liquidated", {}, {}};
  command.pro_rata = true;
  static_assert(ResolveDrift::about.since == newest_format);
  return {{"op", "submit"}, {"account", "one"}, {"message", to_json(Message(command))}, {"producer", "test"}};
}

// The newest format that any entry of the log needs.
std::uint16_t format_written(const FleetNode& node, const char* shard = "one") {
  std::uint16_t newest = 1;
  for (std::uint64_t from = 1;;) {
    const json::object said = node.ask({{"op", "entries"}, {"shard", shard}, {"from", from}, {"count", 1'024}});
    const json::array& entries = said.at("entries").as_array();
    if (entries.empty()) return newest;
    for (const json::value& text : entries) {
      const Entry entry = read_entry(*from_hex(std::string_view(text.as_string())));
      for (const Event& event : entry.events) newest = std::max(newest, format_of(event.body));
      from = entry.offset + 1;
    }
  }
}

}  // namespace

TEST_CASE("Nothing new is written before every node knows it, whoever leads; afterwards an older program is refused") {
  spdlog::set_level(spdlog::level::off);
  Fleet fleet({"one"}, older);
  const std::string names[] = {"a", "b", "c"};
  for (std::size_t at = 0; at < 3; ++at) {
    fleet[at].stop();
    fleet[at].know(newest_format);
    const std::string refusal = fleet[(at + 1) % 3].refusal(share_out("while-away-" + names[at]));
    CHECK(refusal.starts_with("NOT_YET: "));
    fleet[at].start();
    fleet.await_voters("one");
    if (at == 2) break;
    fleet.lead("one", fleet[at], names[at].c_str());   // the newer program leads, and writes what the older ones know
    CHECK(fleet[2].refusal(share_out("led-by-" + names[at])).starts_with("NOT_YET: "));
    fleet[2].ask(Fleet::deposit("one", "d-" + names[at]));
    CHECK(format_written(fleet[2]) <= older);
  }
  CHECK(eventually([&] { return !fleet[0].refusal(share_out("all")).starts_with("NOT_YET: "); }));
  CHECK(eventually([&] { return format_written(fleet[1]) == newest_format; }));
  CHECK(eventually([&] { return fleet[1].ask({{"op", "cluster_status"}}).at("format").to_number<int>() == newest_format; }));

  fleet[1].stop();
  fleet[1].know(older);
  CHECK_THROWS_WITH(fleet[1].start(), "this cluster writes format " + std::to_string(newest_format) + ", and this program knows " +
                                          std::to_string(older) + " at most: install the one that the others have");
  fleet[1].fall();
  fleet[1].know(newest_format);
  fleet[1].start();
  CHECK(eventually([&] { return format_written(fleet[1]) == newest_format; }));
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
